package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.apache.spark.sql.SparkSession;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Neither what a run holds nor what a step costs grows with the steps. The run folders are as in an object store. */
@Tag("scale")
class LongRunIT {
    private static SparkSession spark;

    @TempDir
    private Path folder;

    @BeforeAll
    static void start() {
        spark = LongRun.session("local[1]", Map.of());
    }

    @AfterAll
    static void stop() {
        spark.stop();
    }

    @Test
    @Tag("slice")
    void reinforcementLearningIsSteady() throws IOException {
        RunFiles run = assertSteady("grpo", LongRun.GRPO);

        assertThat(run.metrics().get(LongRun.STEPS - 1).updates()).isGreaterThan(LongRun.STEPS * 9L / 10);
        assertThat(Waggle.run("audit", run.root().toString()).code()).isZero();
    }

    @Test
    void supervisedFineTuningIsSteady() throws IOException {
        assertSteady("sft", LongRun.GRPO, "phases=[{type: sft, batch-size: 4}]");
    }

    @Test
    void aSwarmIsSteady() throws IOException {
        RunFiles run = assertSteady(
                "swarm",
                LongRun.GRPO,
                "nodes={ada: {}, ben: {seed: 7}}",
                "exchange={type: share, draw: uniform, external: 1, limit: 2}");

        assertThat(run.metrics()
                        .get(LongRun.STEPS - 1)
                        .number("exchange/examined")
                        .orElseThrow())
                .isPositive();
    }

    @Test
    void episodesWithALearnedRewardAndAMovingReferenceAreSteady() throws IOException {
        VllmRuns.in(folder);
        String data = folder.resolve("chats.jsonl").toString();
        RunFiles run = assertSteady(
                "episodes",
                Files.readString(Path.of(Waggle.recipe(folder, "tiny-episodes.yaml", "DATA", data))),
                "evaluators={}",
                "rewards={environment: environment, novelty: {type: rdd, dimensions: 2, updates: 1}}",
                "episodes.max-turn-tokens=2",
                "engine.shards=1",
                "phases[0].problems=1",
                "phases[0].reference={type: periodic, every-steps: 2}",
                "phases[0].objective.kl-coefficient=0.1");

        assertThat(run.metrics().get(LongRun.STEPS - 1).number("episodes/turns"))
                .hasValue(3);
    }

    private RunFiles assertSteady(String name, String recipe, String... settings) throws IOException {
        RunFiles run = new RunFiles(folder.resolve(name));
        LongRun.assertSteady(spark, CountedFileSystem.path(run.root()), recipe, settings);
        assertThat(Files.readAllLines(run.root().resolve("metrics.jsonl"))).hasSize(LongRun.STEPS);
        return run;
    }
}
