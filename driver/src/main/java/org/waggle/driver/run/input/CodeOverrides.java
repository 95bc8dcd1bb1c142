package org.waggle.driver.run.input;

import java.io.File;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.waggle.common.failure.RunException;
import org.waggle.common.message.Term;
import org.waggle.common.recipe.resolve.SetOption;
import org.waggle.common.recipe.yaml.YamlNode;
import org.waggle.common.recipe.yaml.YamlPath;
import org.waggle.common.recipe.yaml.YamlText;
import org.waggle.common.storage.Json;
import org.waggle.common.storage.UserEnvironment;
import org.waggle.executor.call.python.PythonCode;

/**
 * Finds the Python rewards and environments that a resume's overrides correct. An override sets one key of such a
 * component, or gives it a file or a map of keys. It keeps its other keys, and above all its type and channel.
 */
public final class CodeOverrides {

    private static final String FILE = "file";
    /** The name that {@code --reward} gives to a map of keys. */
    private static final String UNNAMED = "reward";

    private final YamlNode recipe;
    private final List<CodeUse> uses;
    private final StoredPaths paths;
    private final List<String> overrides = new ArrayList<>();
    private final Set<String> files = new TreeSet<>();

    /**
     * Interprets overrides.
     *
     * @param recipe the tree of the stored recipe that has these uses
     * @throws RunException if one names no Python code, or could mean several functions
     */
    public CodeOverrides(YamlNode recipe, List<CodeUse> uses, StoredPaths paths, List<String> given) {
        this.recipe = recipe;
        this.uses = uses;
        this.paths = paths;
        given.stream().map(SetOption::parse).forEach(this::add);
    }

    /** Returns overrides of the stored recipe that set one key each. */
    public List<String> overrides() {
        return List.copyOf(overrides);
    }

    /** Returns the files that were given, as the corrected recipe names them. Their content may be new. */
    public Set<String> files() {
        return Set.copyOf(files);
    }

    private void add(SetOption option) {
        List<String> path = option.path().steps();
        YamlNode value = option.value();
        if (path.size() == 1 && path.contains("rewards")) {
            Map<String, YamlNode> named = value instanceof YamlNode.Mapping map ? map.values() : Map.of(UNNAMED, value);
            named.forEach((name, one) -> set(name.equals(UNNAMED) ? meant(one) : channel(name, one), keys(one), one));
        } else if (!at(path).isEmpty()) {
            set(at(path), keys(value), value);
        } else {
            set(at(path.subList(0, path.size() - 1)), Map.of(option.path().last(), value), value);
        }
    }

    private static Map<String, YamlNode> keys(YamlNode value) {
        return value instanceof YamlNode.Mapping map ? map.values() : Map.of(FILE, value);
    }

    /** Returns the use at a path and its copies, such as those that nodes inherit and that rounds repeat. */
    private List<CodeUse> at(List<String> path) {
        Optional<YamlNode> node = new YamlPath(path).in(recipe);
        // Nodes know their line, so those of two paths are never equal.
        return where(
                        uses,
                        use -> node.isPresent()
                                && YamlPath.at(recipe, use.key()).equals(node))
                .stream()
                .flatMap(found -> where(uses, use -> identity(use).equals(identity(found))).stream())
                .toList();
    }

    private static List<Object> identity(CodeUse use) {
        return List.of(use.channel(), use.component());
    }

    private List<CodeUse> channel(String name, YamlNode value) {
        return only(where(uses, use -> use.channel().equals(name)), CodeOverrides::identity, value);
    }

    /** Returns the reward with the given function's name, or all that use a file of the given name, or the only one. */
    private List<CodeUse> meant(YamlNode value) {
        List<CodeUse> rewards = where(uses, CodeUse::isReward);
        String function = YamlPath.text(value, "function");
        File file = new File(value instanceof YamlNode.Scalar name ? name.text() : YamlPath.text(value, FILE));
        List<CodeUse> ofFunction = where(rewards, use -> use.functions().contains(function));
        List<CodeUse> ofName = where(
                value instanceof YamlNode.Scalar ? uses : rewards,
                use -> new File(use.file()).getName().equals(file.getName()));
        List<CodeUse> ofPath = where(ofName, use -> reads(use, file.getPath()));
        List<CodeUse> found = Stream.of(ofFunction, ofPath, ofName)
                .filter(candidates -> !candidates.isEmpty())
                .findFirst()
                .orElse(rewards);
        boolean isWholeFile = function.isEmpty() && !file.getName().isEmpty();
        return only(found, isWholeFile ? CodeUse::file : CodeOverrides::identity, value);
    }

    private static List<CodeUse> only(List<CodeUse> found, Function<CodeUse, Object> identity, YamlNode value) {
        if (found.stream().map(identity).distinct().count() > 1) {
            throw RunException.input(
                    "Cannot tell which of %s is corrected (name it, as with %s), %s",
                    names(found), Term.CORRECTED_CODE.of(found.get(0).key()), value.place());
        }
        return found;
    }

    private void set(List<CodeUse> corrected, Map<String, YamlNode> keys, YamlNode given) {
        if (corrected.isEmpty()) {
            throw RunException.input(
                    "Cannot resume with another reward or environment: only Python code can be corrected, and the run has %s (start a new run from its model), %s",
                    uses.isEmpty() ? "none" : names(uses), given.place());
        }
        for (CodeUse use : corrected) {
            String type = YamlPath.text(recipe, use.key() + ".type");
            if (keys.get("type") instanceof YamlNode.Scalar other
                    && !other.text().equals(type)) {
                throw RunException.input(
                        "Invalid type: %s (%s must stay of type %s, since the type decides how it is called), %s",
                        other.text(), use.key(), type, given.place());
            }
            keys.forEach((key, value) -> overrides.add("%s.%s=%s"
                    .formatted(
                            use.key(),
                            key,
                            key.equals(FILE)
                                    ? Json.line(file(use, value))
                                    : YamlText.of(value).strip())));
        }
    }

    /** A file that was edited in place keeps its name. Another one must be found from any working folder. */
    private String file(CodeUse use, YamlNode value) {
        if (!(value instanceof YamlNode.Scalar name) || !name.text().matches(PythonCode.FILE)) {
            throw RunException.input(
                    "Invalid correction of %s: %s (must be a .py file), %s", use.key(), value.shown(), value.place());
        }
        String file = reads(use, name.text()) ? use.file() : absolute(name.text());
        files.add(file);
        return file;
    }

    private boolean reads(CodeUse use, String file) {
        return absolute(paths.original(use.file())).equals(absolute(file));
    }

    private static String absolute(String file) {
        return UserEnvironment.current().file(file).toPath().normalize().toString();
    }

    private static List<CodeUse> where(List<CodeUse> uses, Predicate<CodeUse> test) {
        return uses.stream().filter(test).toList();
    }

    private static String names(List<CodeUse> uses) {
        return uses.stream().map(CodeUse::key).collect(Collectors.joining(", "));
    }
}
