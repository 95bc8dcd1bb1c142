package org.waggle.common.recipe.resolve;

import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.Set;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.message.Term;
import org.waggle.common.recipe.Names;
import org.waggle.common.recipe.yaml.YamlNode;
import org.waggle.common.recipe.yaml.YamlParser;
import org.waggle.common.recipe.yaml.YamlPath;

/**
 * One {@code --set path=value}. The YAML value is inserted into the tree before validation, so it is checked as
 * strictly as the file.
 *
 * @param said the option as typed, for messages
 * @param path the key to set
 * @param value the new value
 */
public record SetOption(String said, YamlPath path, YamlNode value) {
    /** Precedes a Python keyword in place of an option's name. */
    static final String KEYWORD = "--keyword:";

    /** Maps whose keys are names that the user chose. */
    private static final Set<String> NAMED = Set.of("models", "rewards", "evaluators", "nodes");

    /**
     * Parses an option.
     *
     * @param text {@code path=value}, preceded by the option's name unless that is {@code --set}
     */
    public static SetOption parse(String text) {
        int space = text.startsWith("--") ? text.indexOf(' ') : -1;
        String setting = text.substring(space + 1);
        int equals = setting.indexOf('=');
        Optional<YamlPath> path = equals < 0
                ? Optional.empty()
                : YamlPath.parse(setting.substring(0, equals).strip());
        if (path.isEmpty()) {
            throw failure(
                    "Invalid --set: %s (must be PATH=VALUE, such as seed=7 or phases.grpo.steps=20)".formatted(text));
        }
        String yaml = setting.substring(equals + 1);
        String content = origin(text.substring(0, Math.max(space, 0)), setting, yaml);
        YamlNode value = yaml.isBlank()
                ? new YamlNode.Scalar("", false, content)
                : new YamlParser(content, line -> content).parse(yaml);
        return new SetOption(content, path.get(), value);
    }

    private static String origin(String option, String setting, String yaml) {
        return switch (option) {
            case "" -> Term.GIVEN.of(setting);
            case "--implied", KEYWORD + "method" -> Term.IMPLIED.of(setting);
            default -> (option.startsWith(KEYWORD) ? option.substring(KEYWORD.length()) + "=" : option + " ") + yaml;
        };
    }

    /**
     * Sets the value in the tree. An unknown final key is left for the reader to reject.
     *
     * @param isShort whether the recipe is unresolved, in which case missing parent maps are created
     */
    void applyTo(YamlNode root, boolean isShort) {
        YamlNode parent = root;
        for (int i = 0; i < path.steps().size() - 1; i++) {
            if (isShort && parent instanceof YamlNode.Mapping mapping) {
                grow(mapping, i);
            } else if (isShort && parent instanceof YamlNode.Items list) {
                YamlPath.position(list, path.steps().get(i))
                        .ifPresent(
                                at -> list.items().set(at, withKeys(list.items().get(at))));
            }
            parent = existing(parent, path.steps().get(i));
        }
        if (parent instanceof YamlNode.Mapping mapping && !path.last().startsWith("[")) {
            mapping.values().put(path.last(), value);
        } else if (parent instanceof YamlNode.Items list) {
            existing(parent, path.last());
            YamlPath.position(list, path.last()).ifPresent(i -> list.items().set(i, value));
        } else {
            throw unknown(parent, path.last());
        }
    }

    /**
     * Creates a missing map along the override's path, keeping any shorthand value at that position. It adds no new
     * name to a non-empty map of user-chosen names, since the name may be a typo.
     */
    private void grow(YamlNode.Mapping parent, int depth) {
        String step = path.steps().get(depth);
        YamlNode before = parent.values().get(step);
        boolean isOtherName = depth == 1
                && NAMED.contains(path.steps().get(0))
                && !parent.values().isEmpty();
        if (before == null ? !isOtherName : before.missing()) {
            parent.values().put(step, new YamlNode.Mapping(new LinkedHashMap<>(), said));
        } else if (before != null) {
            parent.values().put(step, withKeys(before));
        }
    }

    private static YamlNode withKeys(YamlNode node) {
        return node instanceof YamlNode.Scalar alone ? ShortForms.map(ShortForms.ALONE, alone) : node;
    }

    private YamlNode existing(YamlNode parent, String step) {
        return YamlPath.child(parent, step).orElseThrow(() -> unknown(parent, step));
    }

    private RunException unknown(YamlNode parent, String step) {
        if (parent instanceof YamlNode.Scalar scalar) {
            return failure("Unknown key: %s (%s has no keys), %s".formatted(step, scalar.shown(), said));
        }
        return failure("Unknown key: %s (%s), %s".formatted(step, Names.choice(step, YamlPath.children(parent)), said));
    }

    private static RunException failure(String message) {
        return new RunException(FailureKind.INPUT, message);
    }
}
