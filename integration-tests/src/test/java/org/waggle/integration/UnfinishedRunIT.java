package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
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
    private static final String WARNING = "unfinished-run";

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

    private static String output(Waggle.Outcome outcome) {
        assertThat(outcome.code()).as(outcome.err()).isZero();
        return outcome.out() + outcome.err();
    }

    @Test
    void aFailedRunIsTrainedWithAWarningThatStopsAStrictRunBeforeItsFirstStep() throws IOException {
        failSource();

        assertThat(output(train(source().root(), "lenient"))).contains(WARNING);
        assertThat(train(source().root(), "strict", "--strict").err()).contains(WARNING);
        assertThat(folder.resolve("strict/metrics.jsonl")).doesNotExist();
        assertThat(folder.resolve("lenient/warnings.jsonl"))
                .content()
                .contains(
                        "(state: failed)",
                        "after step 6 of 7",
                        "name " + source().checkpoint(6).resolve("policy"));
    }

    @Test
    void finishedRunsResumesAndNamedCheckpointsGetNoWarning() throws IOException {
        assertThat(output(train(source().root(), "finished"))).doesNotContain(WARNING);
        Files.delete(source().root().resolve(LatestAttempt.FILE));
        assertThat(output(train(source().root(), "earlier-release"))).doesNotContain(WARNING);

        failSource();
        assertThat(output(train(source().checkpoint(6).resolve("policy"), "named")))
                .doesNotContain(WARNING);
        assertThat(output(train(source().root(), "named", "--resume=auto", "--set=warnings.strict=false")))
                .doesNotContain(WARNING);
    }

    @Test
    void onlyTheFirstRunOfASeriesGetsTheWarning() throws IOException {
        failSource();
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

        output(Waggle.spark(SharedSpark.MASTER, command));
        addData(2);
        output(Waggle.spark(SharedSpark.MASTER, command));

        assertThat(warnings(series.resolve("runs/000001"))).contains(WARNING);
        assertThat(series.resolve("runs/000002/metrics.jsonl")).exists();
        assertThat(warnings(series.resolve("runs/000002"))).doesNotContain(WARNING);
        assertThat(output(train(series, "from-series"))).doesNotContain(WARNING);
    }

    private static String warnings(Path run) throws IOException {
        Path file = run.resolve("warnings.jsonl");
        return Files.exists(file) ? Files.readString(file) : "";
    }
}
