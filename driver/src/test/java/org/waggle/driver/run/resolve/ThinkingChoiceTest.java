package org.waggle.driver.run.resolve;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.hadoop.conf.Configuration;
import org.apache.spark.SparkConf;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.resolve.BegunRun;
import org.waggle.common.recipe.resolve.RecipeReader;
import org.waggle.common.recipe.yaml.RecipeWriter;
import org.waggle.common.storage.Storage;
import org.waggle.driver.train.phase.PhasePlugin;

@Tag("slow")
class ThinkingChoiceTest {
    private static final Map<String, String> ON = Map.of("enable_thinking", "true");
    private static final String PLAIN = "{'prompt': 'Q', 'completion': 'A'}\n";
    private static final String REASONED = "{'prompt': 'Q', 'completion': '<think>R</think>A'}\n";
    private static final String TEMPLATE = "{% for m in messages %}{{ m.content }}<|im_end|>{% endfor %}"
            + "{{ '<think></think>' if add_generation_prompt and not enable_thinking }}";

    private final RunResolutionContext context = new RunResolutionContext(
            new Storage(new Configuration()),
            new SparkConf(false).setMaster("local[1]").set("spark.ui.enabled", "false"));
    private final TrainingRecipes recipes = new TrainingRecipes(context, warning -> {});

    @TempDir
    private Path folder;

    private String yaml(String phase, String variables, String rows) throws IOException {
        Path data = Files.writeString(Files.createTempFile(folder, "rows", ".jsonl"), rows.replace('\'', '"'));
        return """
                models:
                  policy:
                    path: src/test/resources/reward-models/base
                    chat-template: "%s"
                    prompts: {type: chat, variables: {%s}}
                task: '%s'
                phases: [{type: %s}]
                """.formatted(TEMPLATE, variables, data, phase);
    }

    private Recipe read(String yaml, String... overrides) {
        return recipes.read("recipe.yaml", yaml, List.of(overrides));
    }

    private Recipe continued(Recipe stored, String given, String now) {
        String text = new RecipeWriter(PhasePlugin.components()).write(stored);
        BegunRun run = new BegunRun("recipe.yaml", text, Optional.of(given), false, line -> {});
        return recipes.readToContinue("recipe.yaml", now, List.of(), run);
    }

    private static Map<String, String> variables(Recipe recipe) {
        return ((PromptRecipe.Chat) recipe.trained().prompts()).variables();
    }

    @Test
    void reasoningInAnyRowTurnsTheSwitchOn() throws IOException {
        assertThat(variables(read(yaml("sft", "", PLAIN.repeat(19))))).isEmpty();
        assertThat(variables(read(yaml("sft", "", PLAIN.repeat(300) + REASONED))))
                .isEqualTo(ON);
        assertThat(context.decisions())
                .contains("models.policy.prompts.variables.enable_thinking: \"true\" (the completions have reasoning)");
    }

    @Test
    void soDoesSeparateReasoningInAPair() throws IOException {
        String pair =
                "{'prompt': [{'role': 'user', 'content': 'Q'}], 'rejected': [{'role': 'assistant', 'content': 'B'}],"
                        + " 'chosen': [{'role': 'assistant', 'content': 'A', 'reasoning_content': 'R'}]}\n";

        assertThat(variables(read(yaml("dpo", "", pair)))).isEqualTo(ON);
    }

    @Test
    void aStatedValueAndTrlsPreprocessingAreLeftAlone() throws IOException {
        assertThat(variables(read(yaml("sft", "enable_thinking: 'false'", REASONED))))
                .isEqualTo(Map.of("enable_thinking", "false"));
        assertThat(variables(read(yaml("sft", "", REASONED), "task.preprocessing=trl")))
                .isEmpty();
    }

    @Test
    void aBegunRunKeepsItsChoiceButFollowsAnEdit() throws IOException {
        String unstated = yaml("sft", "", REASONED);
        String stated = unstated.replace("variables: {}", "variables: {enable_thinking: 'true'}");
        Recipe chosen = read(unstated);
        Recipe ofEarlierRelease =
                new RecipeReader(PhasePlugin.components(), context).read("recipe.yaml", unstated, List.of());

        assertThat(continued(chosen, unstated, unstated)).isEqualTo(chosen);
        assertThat(continued(ofEarlierRelease, unstated, unstated)).isEqualTo(ofEarlierRelease);
        assertThat(variables(continued(chosen, stated, unstated))).isEmpty();
    }
}
