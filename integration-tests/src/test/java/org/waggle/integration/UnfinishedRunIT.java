package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.hadoop.conf.Configuration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.storage.Storage;
import org.waggle.driver.observe.status.LatestAttempt;
import org.waggle.driver.observe.status.RunState;

/** Trains the model of another run, which may not have finished. */
@ExtendWith(SharedSpark.class)
@Tag("slow")
class UnfinishedRunIT {
    @TempDir
    Path folder;

    private RunFiles source() {
        return new RunFiles(folder.resolve("source"));
    }

    @BeforeEach
    void createSourceAndData() throws IOException {
        TinyRun.copyTo(source().root());
        addData(1);
    }

    private void addData(int day) throws IOException {
        Path file = Files.createDirectories(folder.resolve("data")).resolve(day + ".jsonl");
        Files.write(
                file,
                IntStream.range(0, 40)
                        .mapToObj(i -> "{\"prompt\": \"%d+%d=\", \"answer\": \"%d\"}".formatted(day, i, day + i))
                        .toList());
        Files.setLastModifiedTime(file, FileTime.fromMillis(day * 86_400_000L));
    }

    private void failSource() throws IOException {
        source().deleteCheckpoint(7);
        Storage storage = new Storage(new Configuration());
        LatestAttempt.record(
                storage, new RunFolder(storage.qualified(source().root().toString())), RunState.FAILED, 7, "");
    }

    private Waggle.Outcome train(Path model, String run, String... more) {
        Stream<String> options = Stream.of(
                "train",
                "--method=sft",
                "--steps=1",
                "--set=name=next",
                "--model=" + model,
                "--data=" + folder.resolve("data"),
                "--run=" + folder.resolve(run));
        return Waggle.spark(
                SharedSpark.MASTER, Stream.concat(options, Stream.of(more)).toArray(String[]::new));
    }

    private static void succeeds(Waggle.Outcome outcome) {
        assertThat(outcome.code()).as(outcome.err()).isZero();
    }

    @Test
    void aFailedRunIsNoModelUnlessItsCheckpointIsNamed() throws IOException {
        failSource();
        String run = source().root().toString();

        assertThat(List.of(
                        train(source().root(), "next"),
                        Waggle.run("generate", run, "1+1="),
                        Waggle.run(
                                "export", run, "--out", folder.resolve("export").toString())))
                .allSatisfy(refused -> {
                    assertThat(refused.code()).isEqualTo(2);
                    assertThat(refused.err())
                            .contains(
                                    "(state: failed;",
                                    "name " + source().checkpoint(6).resolve("policy"),
                                    "after step 6 of 7");
                });
        assertThat(folder.resolve("next")).doesNotExist();
        succeeds(Waggle.run("generate", run, "1+1=", "--checkpoint=6"));
    }

    @Test
    void finishedRunsAndNamedCheckpointsAreModelsAndAResumeNeedsNeither() throws IOException {
        succeeds(train(source().root(), "finished"));
        Files.delete(source().root().resolve(LatestAttempt.FILE));
        succeeds(train(source().root(), "earlier-release"));

        failSource();
        succeeds(train(source().checkpoint(6).resolve("policy"), "named"));
        succeeds(train(source().root(), "named", "--resume=auto"));
    }

    @Test
    void onlyTheFirstRunOfASeriesNeedsAFinishedModel() throws IOException {
        Path series = folder.resolve("series");
        Path recipe = Files.writeString(
                folder.resolve("nightly.yaml"), """
            models: {policy: {path: %s}}
            task: {path: %s, held-out: 4}
            phases: [{type: sft, steps: 1}]
            rewards: {likeness: likeness}
            evaluators: {held-out: {type: pass-at-k, problems: 4, samples: 1, k: [1], sampling: {max-tokens: 3}}}
            scheduled: {type: series, min-problems: 1}
            """.formatted(source().root(), folder.resolve("data")));
        String[] command = {"scheduled", recipe.toString(), "--series=" + series, "--always-zero"};

        succeeds(Waggle.spark(SharedSpark.MASTER, command));
        failSource();
        addData(2);
        succeeds(Waggle.spark(SharedSpark.MASTER, command));

        assertThat(series.resolve("runs/000002/metrics.jsonl")).exists();
        succeeds(train(series, "from-series"));
    }
}
