package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A checkpoint that another run names outlasts the pruning of its own run or series. */
@ExtendWith(SharedSpark.class)
@Tag("slow")
class NamedCheckpointIT {
    private static final String RANDOM =
            "{type: random-llama, alphabet: '0123456789+=', hidden-size: 32, intermediate-size: 32, layers: 1}";
    private static final String RECIPE = """
            models: {policy: %s}
            task: {path: %s, format: jsonl, held-out: 0.2}
            engine: {lanes: 1, precision: float32}
            rewards: exact-match
            evaluators: {held-out: {type: greedy, max-tokens: 2}}
            checkpoints: {result: last}
            phases: [{type: sft, batch-size: 4, steps: 1}]
            """;

    @TempDir
    private Path folder;

    private void arrive(int day) throws IOException {
        Path file = Files.write(
                Files.createDirectories(folder.resolve("data")).resolve(day + ".jsonl"),
                IntStream.range(100 * day, 100 * day + 30)
                        .mapToObj(n -> "{\"prompt\": \"%d+1=\", \"answer\": \"%d\"}".formatted(n, n + 1))
                        .toList());
        Files.setLastModifiedTime(file, FileTime.fromMillis(86_400_000L * day));
    }

    private String recipe(Object model) throws IOException {
        return Files.writeString(folder.resolve("my.yaml"), RECIPE.formatted(model, folder.resolve("data")))
                .toString();
    }

    private static void waggle(String... arguments) {
        Waggle.Outcome outcome = Waggle.spark(SharedSpark.MASTER, arguments);
        assertThat(outcome.code()).as(outcome.err() + outcome.out()).isZero();
    }

    private RunFiles train(String name, Object model, String... flags) throws IOException {
        waggle(Stream.concat(Stream.of("train", recipe(model), "--run=" + folder.resolve(name)), Stream.of(flags))
                .toArray(String[]::new));
        return new RunFiles(folder.resolve(name));
    }

    @Test
    void anUnfinishedRunKeepsTheCheckpointThatAnotherStartedFrom() throws IOException {
        arrive(1);
        RunFiles base = train("base", RANDOM, "--steps=3", "--save-steps=1", "--save-total-limit=3");
        base.deleteCheckpoint(3);
        RunFiles adapter = train("adapter", base.checkpoint(2), "--lora");

        waggle("train", "--resume=" + base.root(), "--set=checkpoints.keep-last=1");

        assertThat(base.checkpoints()).containsExactly(2, 3);
        waggle("train", "--resume=" + adapter.root(), "--steps=2");
    }

    @Test
    void aSeriesKeepsTheRunThatAnAdapterWasTrainedOnAndNoOther() throws IOException {
        Path series = folder.resolve("series");
        for (int day = 1; day <= 3; day++) {
            arrive(day);
            waggle(
                    "scheduled",
                    recipe(RANDOM),
                    "--series=" + series,
                    "--set=scheduled={type: series, min-problems: 1, tolerance: 1, keep-runs: 1}");
            if (day == 1) {
                train("adapter", series, "--lora");
            }
        }

        assertThat(series.resolve("runs").toFile().list()).containsExactlyInAnyOrder("000001", "000003");
    }
}
