package org.waggle.integration.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.resolve.RecipeReader;
import org.waggle.driver.recipe.ShippedRecipe;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.Yaml;

/** A value of the wrong shape, at any key of any shipped recipe, is an input error that names its line. */
@Tag("slow")
class WrongShapeTest {
    private static final List<String> VALUES = List.of(
            "[oops, {a: b}]",
            "[[1]]",
            "{a: [b]}",
            "{type: [a]}",
            "{a b: c}",
            "{a.b: {}}",
            "[null]",
            "{a: null}",
            "null",
            "oops.csv",
            "7",
            "[]");

    /** The first values fit no key at all. The others fit some, or are wrong only together with another key. */
    private static final int NEVER_VALID = 2;

    private static final int TRIALS = Integer.getInteger("waggle.trials", 30);
    private static final String PLACEHOLDER = "PLACEHOLDER";
    private static final RecipeReader READER =
            new RecipeReader(ShippedRecipe.REGISTRY, new ShippedRecipe("arithmetic-grpo.yaml"));

    static List<Path> recipes() throws IOException {
        try (Stream<Path> files = Files.walk(ShippedRecipe.FOLDER)) {
            // Comparisons and jobs are other kinds of file.
            return files.filter(file -> file.toString().endsWith(".yaml"))
                    .filter(file -> Stream.of("arms", "explore")
                            .map(ShippedRecipe.FOLDER::resolve)
                            .noneMatch(file::startsWith))
                    .sorted()
                    .toList();
        }
    }

    @ParameterizedTest
    @MethodSource("recipes")
    void anyKeyRefusesAWrongShapeWithItsLine(Path file) throws IOException {
        List<Object> forms = Stream.of(Files.readString(file), new ShippedRecipe(file).complete())
                .map(text -> new Yaml().<Object>load(text))
                .toList();
        List<String> faults = new ArrayList<>();
        for (int trial = 0; trial < TRIALS; trial++) {
            Seed seed = new Seed(1).at(file.getFileName().toString()).at(trial);
            String text = withPlaceholder(forms.get(trial % 2), seed.at("key"));
            faults.addAll(faults(text, (int) seed.at("value").below(VALUES.size())));
        }
        assertThat(faults).isEmpty();
    }

    /** Automatic choices read these keys before the recipe as a whole is read. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "evaluators: %s",
                "evaluators: {e: %s}",
                "rewards: %s",
                "models: %s",
                "task: %s",
                "task: {path: a.jsonl, format: %s}",
                "task: {type: table, name: %s}",
                "phases: %s",
                "phases: [{type: dpo, objective: %s}]",
                "phases: [{type: grpo, rewards: %s}]",
                "nodes: %s",
                "trackers: [{type: mlflow, samples: %s}]",
                "trackers: %s",
                "checkpoints: %s"
            })
    void aShortRecipeRefusesEveryWrongShape(String entry) {
        String text = Stream.of("models: ./model", "task: a.jsonl", "rewards: math")
                .filter(line -> !entry.startsWith(line.substring(0, line.indexOf(':'))))
                .collect(Collectors.joining("\n", "", "\n" + entry.replace("%s", PLACEHOLDER)));

        assertThat(IntStream.range(0, VALUES.size()).boxed().flatMap(value -> faults(text, value).stream()))
                .isEmpty();
    }

    private static List<String> faults(String text, int value) {
        List<String> lines =
                text.substring(0, text.indexOf(PLACEHOLDER) + 1).lines().toList();
        String what = "line %d, %s = %s: ".formatted(lines.size(), lines.get(lines.size() - 1), VALUES.get(value));
        try {
            READER.read("my.yaml", text.replace(PLACEHOLDER, VALUES.get(value)), List.of());
            return value < NEVER_VALID ? List.of(what + "accepted") : List.of();
        } catch (RunException e) {
            String location = value < NEVER_VALID ? "my.yaml line " + lines.size() + "\\b" : "my.yaml line \\d+";
            boolean isLocated = Pattern.compile(location)
                    .matcher(String.valueOf(e.getMessage()))
                    .find();
            return e.kind() == FailureKind.INPUT && isLocated ? List.of() : List.of(what + e.getMessage());
        }
    }

    private static String withPlaceholder(Object recipe, Seed seed) {
        DumperOptions options = new DumperOptions();
        options.setDefaultFlowStyle(DumperOptions.FlowStyle.BLOCK);
        Yaml yaml = new Yaml(options);
        List<Runnable> replacements = new ArrayList<>();
        Object tree = copy(recipe, replacements);
        replacements.get((int) seed.below(replacements.size())).run();
        return yaml.dump(tree);
    }

    /** Copies a tree, and collects for each of its values an action that replaces it in the copy. */
    private static Object copy(Object node, List<Runnable> replacements) {
        if (node instanceof Map<?, ?> map) {
            Map<Object, Object> copy = new LinkedHashMap<>();
            map.forEach((key, value) -> {
                copy.put(key, copy(value, replacements));
                replacements.add(() -> copy.put(key, PLACEHOLDER));
            });
            return copy;
        }
        if (node instanceof List<?> list) {
            List<Object> copy = new ArrayList<>();
            for (Object item : list) {
                int index = copy.size();
                copy.add(copy(item, replacements));
                replacements.add(() -> copy.set(index, PLACEHOLDER));
            }
            return copy;
        }
        return node;
    }
}
