package org.waggle.integration.recipe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.waggle.common.recipe.resolve.JobRecipes;
import org.waggle.common.recipe.resolve.RecipeReader;
import org.waggle.driver.recipe.ShippedRecipe;
import org.waggle.executor.OfflineContext;

/** Validates every YAML example in the training guides, without models, data or Spark. */
@Tag("slow")
class GuideExamplesTest {
    private static final Path GUIDES = Path.of("..", "docs", "guides");
    private static final List<String> PLUGIN_GUIDES = List.of(
            "plugins/agents/README.md",
            "plugins/explore/README.md",
            "plugins/research/README.md",
            "plugins/research/docs/contamination.md",
            "plugins/research/docs/reward-hacking.md",
            "plugins/research/docs/self-improvement.md",
            "plugins/research/docs/training-judges.md",
            "plugins/testbeds/README.md");
    private static final Pattern YAML_BLOCK = Pattern.compile("```yaml\n(.*?)```", Pattern.DOTALL);

    private final RecipeReader reader = new RecipeReader(ShippedRecipe.REGISTRY, new ExampleEnvironment());

    @ParameterizedTest
    @MethodSource("guides")
    void everyExampleIsAValidRecipe(Path guide) throws IOException {
        // The page on training judges continues the guide to using them.
        Path first = guide.endsWith("training-judges.md") ? GUIDES.resolve("methods/llm-judges.md") : guide;
        String quickStart = examples(first).get(0);

        assertThat(examples(guide)).isNotEmpty().allSatisfy(example -> {
            if (example.startsWith("job:")) {
                assertThatCode(() -> new JobRecipes(ShippedRecipe.REGISTRY).read("example.yaml", example, List.of()))
                        .doesNotThrowAnyException();
                return;
            }
            String recipe = example.startsWith("models:") ? example : override(quickStart, example);
            assertThatCode(() -> reader.read("example.yaml", recipe, List.of())).doesNotThrowAnyException();
        });
    }

    private static List<String> examples(Path guide) throws IOException {
        return YAML_BLOCK
                .matcher(Files.readString(guide))
                .results()
                .map(block -> block.group(1))
                .toList();
    }

    /** Replaces the quick start's top-level keys with those of a partial example. */
    private static String override(String quickStart, String example) {
        Map<String, String> sections = new LinkedHashMap<>();
        Pattern.compile("(?m)^(?=\\w)")
                .splitAsStream(quickStart + example)
                .forEach(section -> sections.put(section.substring(0, section.indexOf(':')), section));
        return String.join("", sections.values());
    }

    static List<Path> guides() throws IOException {
        try (Stream<Path> files = Files.list(GUIDES.resolve("methods"))) {
            return Stream.concat(
                            files.filter(file -> !file.endsWith("README.md")),
                            PLUGIN_GUIDES.stream().map(page -> Path.of("..", page)))
                    .sorted()
                    .toList();
        }
    }

    /** A small chat model and the datasets that the guides name. */
    private record ExampleEnvironment() implements OfflineContext {
        @Override
        public Cluster cluster() {
            return new Cluster(1, 8, 0);
        }

        @Override
        public Checkpoint checkpoint(String folder) {
            return ShippedRecipe.SMOLLM2;
        }

        @Override
        public String format(String path) {
            return "jsonl";
        }

        @Override
        public Map<String, String> columns(String path, String format) {
            return rolesIn(
                    switch (path) {
                        case "questions.jsonl" -> "prompt answer";
                        case "conversations.jsonl" -> "messages";
                        case "preferences.jsonl" -> "prompt chosen rejected";
                        case "prompts.jsonl" -> "prompt";
                        case "solutions.jsonl", "feedback.jsonl" -> "prompt completion label";
                        default -> throw new IllegalArgumentException("Unknown example dataset: " + path);
                    });
        }

        @Override
        public Map<String, String> columnsOfTable(String name, String sql) {
            return rolesIn(sql);
        }

        @Override
        public Map<String, String> columnsOfSamples(String sql) {
            return rolesIn(sql.replace("*", "prompt, completion, answer"));
        }

        private static Map<String, String> rolesIn(String text) {
            return Stream.of("prompt", "messages", "answer", "completion", "label", "chosen", "rejected")
                    .filter(List.of(text.split("\\W+"))::contains)
                    .collect(Collectors.toMap(role -> role, role -> role));
        }
    }
}
