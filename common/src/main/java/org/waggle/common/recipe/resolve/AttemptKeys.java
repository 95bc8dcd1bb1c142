package org.waggle.common.recipe.resolve;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.waggle.common.recipe.RawRecipe;
import org.waggle.common.recipe.yaml.YamlDifference;
import org.waggle.common.recipe.yaml.YamlNode;
import org.waggle.common.recipe.yaml.YamlPath;
import org.waggle.common.recipe.yaml.YamlText;

/**
 * The keys that each attempt at a run may set anew, whether it names the run or repeats its recipe: {@code warnings},
 * checkpoint retention, and the memory settings, which change at most the rounding.
 */
public final class AttemptKeys {
    /** Their {@code auto} was resolved at the run's first start, and a stored recipe does not accept it. */
    private static final List<String> FITTED =
            List.of("engine.slots", "engine.micro-batch-tokens", "engine.gpus-per-lane");

    /** Its 0 may have been resolved together with the slots. */
    private static final String KV_CACHE = "engine.kv-cache-mib";

    private static final List<String> PATHS = Stream.concat(
                    FITTED.stream(),
                    Stream.of(
                            KV_CACHE,
                            "engine.state-replicas",
                            "engine.gradient-checkpointing",
                            "engine.head-chunk-tokens",
                            "engine.offload",
                            "engine.deterministic",
                            "checkpoints.every",
                            "checkpoints.keep-last"))
            .toList();

    private AttemptKeys() {}

    static boolean contains(String path) {
        return PATHS.contains(path) || path.matches("warnings(\\.strict|\\.allow)?");
    }

    /** Returns whether two recipes in YAML are equal apart from these keys. */
    public static boolean equalOtherwise(String first, String second) {
        // Comments are compared too, since a RawRecipe may end in one.
        return difference(first, second).isEmpty() && comments(first).equals(comments(second));
    }

    /** Returns the path of the first other key in which two recipes in YAML differ. */
    public static Optional<String> difference(String first, String second) {
        return YamlDifference.first(without(first), without(second));
    }

    private static List<String> comments(String yaml) {
        return yaml.lines().filter(line -> line.startsWith("#")).toList();
    }

    private static YamlNode without(String yaml) {
        YamlNode root = RecipeReader.parsed("recipe", yaml);
        if (root instanceof YamlNode.Mapping sections) {
            sections.values().remove("warnings");
            for (String path : PATHS) {
                String[] steps = path.split("\\.", 2);
                if (sections.values().get(steps[0]) instanceof YamlNode.Mapping section) {
                    section.values().remove(steps[1]);
                    if (section.values().isEmpty()) {
                        sections.values().remove(steps[0]);
                    }
                }
            }
        }
        return root;
    }

    /**
     * Returns the {@code path=value} overrides by which a stored recipe takes these keys from the user's. An omitted
     * key stays as stored, except that omitting {@code warnings} ends a strict mode.
     */
    public static List<String> overrides(RawRecipe given) {
        YamlNode root = RecipeReader.parsed("recipe", given.text());
        Stream<String> keys = PATHS.stream()
                .flatMap(path -> YamlPath.at(root, path)
                        .filter(value -> !value.missing() && !isAuto(path, value))
                        .map(value -> path + "=" + YamlText.of(value).strip())
                        .stream());
        String warnings = YamlPath.child(root, "warnings").map(YamlText::of).orElse("{}");
        return Stream.concat(keys, Stream.of("warnings=" + warnings)).toList();
    }

    static boolean isAuto(String path, YamlNode value) {
        return value instanceof YamlNode.Scalar scalar
                && (path.equals(KV_CACHE)
                        ? scalar.text().equals("0")
                        : FITTED.contains(path) && scalar.text().startsWith("auto"));
    }
}
