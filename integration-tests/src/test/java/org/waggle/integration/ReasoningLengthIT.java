package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.recipe.Recipe;
import org.waggle.driver.cli.option.Storages;
import org.waggle.driver.run.resolve.RunResolutionContext;
import org.waggle.driver.run.resolve.TrainingRecipes;
import org.waggle.ml.PolicyModel;

/** The default length of models that reason. These have 4,096 positions, so they get 1,024 tokens. */
@Tag("slow")
@ExtendWith(SharedSpark.class)
class ReasoningLengthIT {
    private static final String QWEN3 =
            "{% if enable_thinking is defined and enable_thinking is false %}<think></think>{% endif %}";
    private static final String OFF_BY_DEFAULT = "{% if not enable_thinking %}<think></think>{% endif %}";
    private static final String LENGTH = "phases.grpo.sampler.settings.max-tokens=";

    @TempDir
    private Path folder;

    private String data = "";

    @BeforeEach
    void write() throws IOException {
        data = Files.writeString(folder.resolve("sums.jsonl"), """
                {"prompt": "1+1=", "answer": "2"}
                {"prompt": "1+2=", "answer": "3"}
                """).toString();
    }

    private String recipe(Path model) {
        return """
                models: {policy: '%s'}
                task: '%s'
                rewards: numeric
                evaluators: {held-out: {type: greedy}}
                engine: {precision: float32}
                phases: [{type: grpo, steps: 1, problems: 1}]
                """.formatted(model, data);
    }

    private Recipe resolved(Path model, String... overrides) {
        RunResolutionContext context = new RunResolutionContext(
                Storages.open(), SharedSpark.session().sparkContext().getConf());
        return new TrainingRecipes(context, warning -> {}).read("recipe", recipe(model), List.of(overrides));
    }

    /** Returns a model without an end token that it could sample. */
    private Path endless() throws IOException {
        Path model = ReasoningModels.opening(folder.resolve("endless"));
        Files.writeString(model.resolve("generation_config.json"), "{\"suppress_tokens\": [2]}");
        return model;
    }

    @Test
    void aModelThatReasonsIsTrainedAndEvaluatedWithRoomForThat() throws IOException {
        Path qwen = ReasoningModels.endingIn(folder.resolve("qwen"), QWEN3);
        Recipe opening = resolved(ReasoningModels.opening(folder.resolve("r1")));

        assertThat(opening.phases().get(0).sampling().orElseThrow().maxTokens()).isEqualTo(1024);
        assertThat(Objects.requireNonNull(opening.evaluators().get("held-out"))
                        .sampling()
                        .maxTokens())
                .isEqualTo(1024);
        assertThat(opening.engine().slots()).isEqualTo(16);
        assertThat(resolved(qwen).longestCompletion()).isEqualTo(1024);
        assertThat(resolved(qwen, LENGTH + 100).longestCompletion()).isEqualTo(100);
        assertThat(resolved(qwen, "models.policy.prompts={type: chat, variables: {enable_thinking: 'false'}}")
                        .longestCompletion())
                .isEqualTo(512);
        assertThat(resolved(ReasoningModels.endingIn(folder.resolve("off"), OFF_BY_DEFAULT))
                        .longestCompletion())
                .isEqualTo(512);
    }

    @Test
    void inferenceHasTheSameDefault() throws IOException {
        String reason = new PolicyModel()
                .setSource(endless().toString())
                .transform(SharedSpark.session().sql("SELECT '1+1=' question"))
                .first()
                .getAs("prediction_reason");

        assertThat(reason).isEqualTo("cut off at the limit of 1024 tokens inside its reasoning");
    }

    @Test
    void anEvaluationStopsIfMostReasoningIsCutOffAtALengthThatNobodyStated() throws IOException {
        String model = endless().toString();
        List<String> command = List.of("evaluate", model, "--task", data, "--samples=1", "--temperature=0");

        Waggle.Outcome stopped = run(command);
        Waggle.Outcome stated = run(command, "--max-tokens=4");

        assertThat(stopped.code()).isEqualTo(2);
        assertThat(stopped.err())
                .contains(
                        "2 of 2 completions were cut off before their answer",
                        "--max-tokens above its default of 1024");
        assertThat(stated.out()).as(stated.err()).containsPattern("cut-off +1.0");
    }

    @Test
    void soDoesAPhaseBeforeItsFirstUpdate() throws IOException {
        Path recipe = Files.writeString(folder.resolve("recipe.yaml"), recipe(endless()));
        List<String> command =
                List.of("train", recipe.toString(), "--set=phases.grpo.sampler.settings.top-k=1", "--run");

        Waggle.Outcome stopped = run(command, folder.resolve("a").toString());
        Waggle.Outcome stated = run(command, folder.resolve("b").toString(), "--set=" + LENGTH + 4);

        assertThat(stopped.code()).isEqualTo(2);
        assertThat(stopped.err()).contains("Cannot begin phase grpo: ", "raise max-tokens above its default of 1024");
        assertThat(stated.code()).as(stated.err()).isZero();
    }

    private static Waggle.Outcome run(List<String> command, String... more) {
        return Waggle.spark(
                SharedSpark.MASTER,
                Stream.concat(command.stream(), Stream.of(more)).toArray(String[]::new));
    }
}
