package org.waggle.common.recipe.yaml;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * The path to a YAML value: {@code phases[1].steps}, or {@code phases.grpo.steps} to select a list item by
 * {@code name}.
 *
 * @param steps names and indices ({@code [1]}), outermost first
 */
public record YamlPath(List<String> steps) {
    private static final Pattern STEP = Pattern.compile("\\[\\d{1,6}]|[^.\\[\\]=\\s]+");
    private static final Pattern PATH = Pattern.compile("[^.\\[\\]=\\s]+(\\[\\d{1,6}]|\\.[^.\\[\\]=\\s]+)*");

    /** Parses a path; empty if the syntax is invalid. */
    public static Optional<YamlPath> parse(String text) {
        if (!PATH.matcher(text).matches()) {
            return Optional.empty();
        }
        return Optional.of(new YamlPath(
                STEP.matcher(text).results().map(MatchResult::group).toList()));
    }

    /** Returns the last key or index; the path must not be empty. */
    public String last() {
        return steps.get(steps.size() - 1);
    }

    /** Returns the value at this path, if it exists. */
    public Optional<YamlNode> in(YamlNode root) {
        Optional<YamlNode> node = Optional.of(root);
        for (String step : steps) {
            node = node.flatMap(parent -> child(parent, step));
        }
        return node;
    }

    /** Returns the value at a path, if the path is valid and the value exists. */
    public static Optional<YamlNode> at(YamlNode root, String path) {
        return parse(path).flatMap(steps -> steps.in(root));
    }

    /** Returns the text of the scalar at a path, or the empty string if there is none. */
    public static String text(YamlNode root, String path) {
        return at(root, path).orElse(null) instanceof YamlNode.Scalar scalar ? scalar.text() : "";
    }

    /** Returns the items of the list at a path; none if there is no list. */
    public static List<YamlNode> items(YamlNode root, String path) {
        return at(root, path).orElse(null) instanceof YamlNode.Items list ? list.items() : List.of();
    }

    /** Returns the deepest existing value on a path. That is the root if the path's syntax is invalid. */
    public static YamlNode nearest(YamlNode root, String path) {
        YamlNode node = root;
        for (String step : parse(path).map(YamlPath::steps).orElse(List.of())) {
            Optional<YamlNode> next = child(node, step);
            if (next.isEmpty()) {
                return node;
            }
            node = next.get();
        }
        return node;
    }

    /** Returns the map value or list item that a path step selects. */
    public static Optional<YamlNode> child(YamlNode node, String step) {
        if (node instanceof YamlNode.Mapping mapping) {
            return Optional.ofNullable(mapping.values().get(step));
        }
        return node instanceof YamlNode.Items list
                ? position(list, step).map(i -> list.items().get(i))
                : Optional.empty();
    }

    /** Resolves a path step, an index or a name, to a list index. */
    public static Optional<Integer> position(YamlNode.Items list, String step) {
        if (step.startsWith("[")) {
            int position = Integer.parseInt(step.substring(1, step.length() - 1));
            return position < list.items().size() ? Optional.of(position) : Optional.empty();
        }
        int position = names(list).indexOf(step);
        return position < 0 ? Optional.empty() : Optional.of(position);
    }

    /** Returns the path steps to a node's children: map keys, or list item names (indices for unnamed items). */
    public static List<String> children(YamlNode node) {
        if (node instanceof YamlNode.Mapping mapping) {
            return List.copyOf(mapping.values().keySet());
        }
        return node instanceof YamlNode.Items list ? names(list) : List.of();
    }

    private static List<String> names(YamlNode.Items list) {
        List<String> names = new ArrayList<>();
        for (YamlNode item : list.items()) {
            Optional<YamlNode> name = child(item, "name");
            names.add(
                    name.isPresent() && name.get() instanceof YamlNode.Scalar text
                            ? text.text()
                            : "[" + names.size() + "]");
        }
        return names;
    }
}
