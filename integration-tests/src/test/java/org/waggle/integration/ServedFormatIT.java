package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.recipe.ToolFormat;
import org.waggle.common.recipe.resolve.CompletionLimits;
import org.waggle.common.recipe.resolve.TrainedFormat;
import org.waggle.common.storage.Json;
import org.waggle.driver.table.TableModel;

/** What a model's training has settled reaches its successors, its evaluations and its exports. */
@ExtendWith(SharedSpark.class)
@Tag("slow")
class ServedFormatIT {
    private static final String MODEL = Path.of("../driver/src/test/resources/reward-models/base")
            .toAbsolutePath()
            .normalize()
            .toString();
    private static final String TEMPLATE = "{% for m in messages %}{{ m.content }}<|im_end|>{% endfor %}"
            + "{{ '<think></think>' if add_generation_prompt and not enable_thinking }}";
    private static final String RECIPE = """
            models: {policy: {path: '%s', chat-template: "%s", prompts: {type: chat}}}
            task: {path: '%s', held-out: 2}
            phases: [{type: sft, steps: 1}]
            """;

    @TempDir
    private static Path folder;

    private static String reasoning;
    private static String direct;

    @BeforeAll
    static void trainWithAndWithoutReasoning() throws IOException {
        reasoning = trained("reasoning", "<think>R</think>A");
        direct = trained("direct", "A");
    }

    private static String trained(String name, String completion) throws IOException {
        String run = folder.resolve(name).toString();
        String recipe = RECIPE.formatted(MODEL, TEMPLATE, rows(name, completion));
        succeeded("train", file(name + ".yaml", recipe), "--run", run);
        return run;
    }

    @Test
    void anAgentsSupervisedSuccessorKeepsItsPromptButNeedsNoEnvironment() throws IOException {
        String agent = folder.resolve("agent").toString();
        String successor = folder.resolve("successor").toString();
        String rows = rows("sums", "A");
        String recipe = """
                models: {policy: {path: '%s', prompts: {type: chat, system: Count., tool-format: hermes}}}
                task: {path: '%s', held-out: 0}
                environment: counter
                episodes: {max-turn-tokens: 2}
                rewards: environment
                phases: [{type: grpo, steps: 1, problems: 2, sampler: {settings: {max-tokens: 99, stop: [END]}}}]
                """.formatted(MODEL, rows);
        succeeded("train", file("agent.yaml", recipe), "--run", agent);

        succeeded("train", "--method=sft", "--steps=1", "--model=" + agent, "--data=" + rows, "--run=" + successor);

        assertThat(format(agent).limits()).contains(new CompletionLimits(99, List.of("END"), true));
        assertThat(format(successor).prompts())
                .isEqualTo(new PromptRecipe.Chat("Count.", Map.of(), ToolFormat.HERMES, true));
        assertThat(format(successor).limits()).isEmpty();
        assertThat(Waggle.run("generate", successor, "Hi", "--max-tokens=2").code())
                .isZero();
        assertThat(generation(exported(agent)).has("max_new_tokens")).isFalse();
    }

    @Test
    void anEvaluationByAnotherRecipeKeepsTheThinkingSwitchUnlessThatStatesIt() throws IOException {
        String recipe = "--recipe=" + file("other.yaml", RECIPE.formatted(MODEL, TEMPLATE, rows("other", "B")));
        String stated = "--set=models.policy.prompts.variables.enable_thinking='%s'";

        assertThat(succeeded("evaluate", reasoning, "--json", recipe))
                .isEqualTo(succeeded("evaluate", reasoning, "--json", recipe, stated.formatted(true)))
                .isNotEqualTo(succeeded("evaluate", reasoning, "--json", recipe, stated.formatted(false)));
    }

    @Test
    void theCardsRequestHasTheThinkingSwitchOfTraining() throws IOException {
        assertThat(card(reasoning)).containsSubsequence("chat_template_kwargs", "\"enable_thinking\" : true");
        assertThat(card(direct)).containsSubsequence("chat_template_kwargs", "\"enable_thinking\" : false");
        assertThat(card(MODEL)).doesNotContain("enable_thinking");
    }

    @Test
    void aTrainedModelsExportAllowsTheUsualLengthUnlessTheModelHasItsOwn() throws IOException {
        Path export = exported(direct);
        assertThat(generation(export).path("max_new_tokens").asInt()).isEqualTo(256);
        assertThat(generation(exported(MODEL)).has("max_new_tokens")).isFalse();

        Files.writeString(export.resolve("generation_config.json"), "{\"max_new_tokens\": 77}");
        assertThat(generation(exported(export.toString()))
                        .path("max_new_tokens")
                        .asInt())
                .isEqualTo(77);
    }

    private static String card(String model) throws IOException {
        return Files.readString(exported(model).resolve("README.md"));
    }

    private static Path exported(String model) throws IOException {
        Path export = Files.createTempDirectory(folder, "export").resolve("model");
        Waggle.Outcome outcome = Waggle.run("export", model, "--out", export.toString());
        assertThat(outcome.code()).as(outcome.err()).isZero();
        return export;
    }

    private static JsonNode generation(Path export) throws IOException {
        Path file = export.resolve("generation_config.json");
        return Json.parse(Files.exists(file) ? Files.readString(file) : "{}");
    }

    private static TrainedFormat format(String model) {
        return TableModel.open(SharedSpark.session(), model).model().format();
    }

    private static String rows(String name, String completion) throws IOException {
        return file(
                name + ".jsonl",
                IntStream.range(0, 8)
                        .mapToObj(n -> "{\"prompt\": \"Q%d\", \"completion\": \"%s\"}\n".formatted(n, completion))
                        .collect(Collectors.joining()));
    }

    private static String file(String name, String text) throws IOException {
        return Files.writeString(folder.resolve(name), text).toString();
    }

    private static String succeeded(String... arguments) {
        Waggle.Outcome outcome = Waggle.spark(SharedSpark.MASTER, arguments);
        assertThat(outcome.code()).as(outcome.err()).isZero();
        return outcome.out();
    }
}
