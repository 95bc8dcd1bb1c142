package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@ExtendWith(SharedSpark.class)
@Tag("slow")
class ScoringContextsIT {
    private static final String RECIPE = """
        models: {policy: '%s'}
        task: %s
        evaluators: {}
        engine: {lanes: 1, threads-per-lane: 1, rollout-lanes: 1, threads-per-rollout-lane: 1, shards: 1}
        phases: [{%s, steps: 1, problems: 1, sampler: {settings: {max-tokens: 4}}}]
        """;

    @TempDir
    private Path folder;

    private DataPreview model(String name, int context) throws IOException {
        DataPreview data = new DataPreview(Files.createDirectory(folder.resolve(name)));
        Path config = data.model().resolve("config.json");
        Files.writeString(
                config, Files.readString(config).replaceFirst("(max_position_embeddings\": )\\d+", "$1" + context));
        return data;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "type: grpo, rewards: {j: {type: judge, model: '%s', question: 'Right?', sampling: {max-tokens: 200}}}",
                "type: distillation, reference: {type: model, model: '%s'}"
            })
    void onlyARowThatTheScoringModelCannotReadStopsTheRun(String phase) throws IOException {
        DataPreview policy = model("policy", 4096);
        String scored = phase.formatted(model("other", 1100).model());
        Path recipe = folder.resolve("recipe.yaml");
        Path run = folder.resolve("run");

        Files.writeString(recipe, RECIPE.formatted(policy.model(), policy.file("a.jsonl", "{'prompt': 'Hi'}"), scored));
        Waggle.Outcome fitting = Waggle.spark(SharedSpark.MASTER, "check", recipe.toString());
        assertThat(fitting.code()).as(fitting.err()).isZero();

        policy.file("a.jsonl", "{'prompt': '%s'}".formatted("7 ".repeat(1100)));
        Waggle.Outcome refused = Waggle.spark(SharedSpark.MASTER, "train", recipe.toString(), "--run=" + run);
        assertThat(refused.err()).contains("Cannot start the run", "scoring-context-too-short");
        assertThat(run.resolve("recipe.yaml")).doesNotExist();
    }
}
