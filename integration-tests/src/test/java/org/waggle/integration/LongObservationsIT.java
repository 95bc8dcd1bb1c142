package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.driver.table.RunTables;
import org.waggle.ml.PolicyModel;

/** Observations that together exceed max-tokens do not end an episode, unless the user has stated that length. */
@ExtendWith(SharedSpark.class)
@Tag("slow")
class LongObservationsIT {
    /** The model's context has 512 tokens, so max-tokens is 256. The observations of 14 turns take more than that. */
    private static final String EPISODES =
            "{environment: {type: counter, turns: 14}, episodes: {max-turns: 14, max-turn-tokens: 1}}";

    private static final String MODEL = VllmRuns.MODEL.toString();
    private static final String WHOLE = "end: terminated after 14 turns";

    @TempDir
    private static Path folder;

    @Test
    void aRunPlaysWholeEpisodesInTrainingEvaluationAndInference() throws IOException {
        String run = folder.resolve("run").toString();
        String keys = "{models: '%s', task: {path: '%s', held-out: 1}, rewards: environment,".formatted(MODEL, rows())
                + " phases: [{type: grpo, steps: 1, problems: 2, mini-batches: 1, allocator: 2}], ";

        succeeded("train", file("agent.yaml", keys + EPISODES.substring(1)), "--run", run);

        assertThat(new RunTables(SharedSpark.session(), run)
                        .turns()
                        .where("turn = 14")
                        .count())
                .isEqualTo(4);
        assertThat(succeeded("evaluate", run)).containsPattern("episodes/turns +14");
        assertThat(Waggle.run("generate", run, "--environment", run, "Hi").out())
                .contains(WHOLE);
    }

    @Test
    void theCommandsGiveAnEnvironmentRoomUnlessALimitIsStated() throws IOException {
        String shared = EPISODES.replace("max-turns", "max-context-tokens: 0, max-turns");

        assertThat(generated(EPISODES, "--seed=1")).contains(WHOLE);
        assertThat(List.of(generated(EPISODES, "--max-tokens=256"), generated(shared, "--seed=1")))
                .allSatisfy(out -> assertThat(out).contains("end: max"));
        assertThat(succeeded(
                        "evaluate",
                        MODEL,
                        "--task=" + rows(),
                        "--environment",
                        EPISODES,
                        "--samples=1",
                        "--reward=environment"))
                .containsPattern("episodes/turns +14");
    }

    @Test
    void soDoesTransform() {
        PolicyModel model = new PolicyModel().setSource(MODEL).setEnvironment(EPISODES);

        assertThat(end(model)).isEqualTo("terminated");
        assertThat(end(model.setMaxTokens(256))).startsWith("max");
    }

    private static String end(PolicyModel model) {
        return model.transform(SharedSpark.session().sql("SELECT 'Hi' AS question"))
                .select("prediction_episode.end")
                .first()
                .getString(0);
    }

    private static String generated(String environment, String option) {
        return Waggle.run("generate", MODEL, "--environment", environment, option, "Hi")
                .out();
    }

    private static String rows() throws IOException {
        return file("rows.jsonl", "{\"prompt\": \"A\"}\n{\"prompt\": \"B\"}\n{\"prompt\": \"C\"}\n");
    }

    private static String file(String name, String text) throws IOException {
        return Files.writeString(folder.resolve(name), text).toString();
    }

    private static String succeeded(String... arguments) {
        Waggle.Outcome outcome = Waggle.spark(SharedSpark.MASTER, arguments);
        assertThat(outcome.code()).as(outcome.err()).isZero();
        return outcome.out();
    }

    @Test
    void aRowWhoseOpeningIsTooLongStopsTheRunBeforeItsFirstStep() throws IOException {
        String rows = IntStream.range(0, 40)
                .mapToObj(i -> "{\"prompt\": \"%d%s\"}\n".formatted(i, i == 23 ? " 7".repeat(70) : ""))
                .collect(Collectors.joining());
        String keys = "{models: '%s', task: {path: '%s', held-out: 1}, rewards: environment, environment: counter,"
                + " phases: [{type: grpo, steps: 1, problems: 2, mini-batches: 1, allocator: 2}]}";
        String recipe = file("long.yaml", keys.formatted(MODEL, file("long.jsonl", rows)));
        String run = folder.resolve("long").toString();

        Waggle.Outcome outcome =
                Waggle.spark(SharedSpark.MASTER, "train", recipe, "--run", run, "--set=episodes.max-prompt-tokens=70");

        assertThat(outcome.code()).isEqualTo(2);
        assertThat(outcome.err()).containsPattern("has (9|1\\d)\\d tokens").contains("opening-too-long");
    }
}
