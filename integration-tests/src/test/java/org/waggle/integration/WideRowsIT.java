package org.waggle.integration;

import static org.apache.spark.sql.functions.expr;
import static org.apache.spark.sql.functions.lit;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Trains on rows that share a 10 kB column: a small Parquet file, whose decoded rows exceed the heap. */
@Tag("scale")
@ExtendWith(SharedSpark.class)
class WideRowsIT {
    private static final int ROWS = Scale.size(30_000, 1_000_000);
    private static final int HEAP_MEBIBYTES = Scale.size(256, 1024);
    private static final String RUBRIC = "Award a point. ".repeat(667);
    private static final Duration PATIENCE = Duration.ofHours(1);

    /** Each step takes its problems from all over the snapshot. */
    private static final String RECIPE = """
            models:
              policy: {type: random-llama, alphabet: "0123456789+=", hidden-size: 16, intermediate-size: 32, layers: 1, heads: 2}
            task: {path: "%s", held-out: 0, columns: {prompt: question, answer: answer, rubric: rubric}}
            rewards: random
            evaluators: {}
            engine: {lanes: 2, rollout-lanes: 2, shards: 2, threads-per-lane: 1, threads-per-rollout-lane: 1}
            phases:
              - {type: grpo, steps: 3, problems: 128, allocator: 2, sampler: {settings: {max-tokens: 1}}}
            """;

    @TempDir
    private Path folder;

    /** The totals of a run's Spark tasks. */
    private record Work(long tasks, long rowsRead, long bytesShuffled) {}

    @Test
    void rowsThatExceedTheHeapTrainAndTenTimesAsManyTakeTenTimesTheWork() throws Exception {
        assertThat((long) ROWS * RUBRIC.length()).isGreaterThan((long) HEAP_MEBIBYTES << 20);

        Work tenth = trained(ROWS / 10);
        Work all = trained(ROWS);

        assertThat(all.rowsRead()).as("one pass over the source").isEqualTo(ROWS);
        assertThat(all.tasks()).isLessThanOrEqualTo(11 * tenth.tasks());
        assertThat(all.bytesShuffled()).isLessThanOrEqualTo(11 * tenth.bytesShuffled());
    }

    private Work trained(int rows) throws IOException, InterruptedException {
        Path own = Files.createDirectory(folder.resolve("rows-" + rows));
        Path recipe = Files.writeString(own.resolve("recipe.yaml"), RECIPE.formatted(written(own, rows)));
        Path events = Files.createDirectory(own.resolve("events"));
        Path metrics = own.resolve("run/metrics.jsonl");
        try (WaggleProcess process = started(own, recipe, events)) {
            process.await(() -> metrics.toFile().length() > 0, PATIENCE, 100);
            ProcessHandle.of(process.pid())
                    .flatMap(handle -> handle.info().totalCpuDuration())
                    .ifPresent(cpu -> Scale.print("%,d rows: %d s of CPU to step 1", rows, cpu.toSeconds()));
            Waggle.Outcome outcome = process.outcome(PATIENCE);

            assertThat(outcome.code()).as(outcome.err()).isZero();
            assertThat(outcome.out()).contains("data: %,d rows: %<,d to train on".formatted(rows));
        }
        assertThat(Files.readAllLines(metrics)).hasSize(3);
        return work(events);
    }

    private static Path written(Path own, int rows) {
        Path data = own.resolve("rows");
        SharedSpark.session()
                .range(0, rows, 1, 1)
                .select(
                        expr("concat(id, '+1=')").as("question"),
                        expr("string(id + 1)").as("answer"),
                        lit(RUBRIC).as("rubric"))
                .write()
                .parquet(data.toString());
        return data;
    }

    private static WaggleProcess started(Path own, Path recipe, Path events) throws IOException {
        List<String> arguments = new ArrayList<>(
                List.of("train", recipe.toString(), "--run", own.resolve("run").toString()));
        Stream.of(
                        "spark.local.dir=" + own,
                        "spark.eventLog.enabled=true",
                        "spark.eventLog.compress=false",
                        "spark.eventLog.rolling.enabled=false",
                        "spark.eventLog.dir=" + events.toUri(),
                        // Spark sets 300 MiB aside, and refuses a heap below 450.
                        "spark.testing.reservedMemory=" + ((long) Scale.size(160, 300) << 20))
                .forEach(setting -> arguments.addAll(List.of("--conf", setting)));
        // These override the options of the command line. The optimizing compiler pays for so many rows.
        String options = "_JAVA_OPTIONS=-Xmx%dm -XX:TieredStopAtLevel=%d".formatted(HEAP_MEBIBYTES, Scale.size(1, 4));
        return WaggleProcess.under(List.of("env", options), own, Waggle.onSpark("local[2]", arguments));
    }

    private static Work work(Path events) throws IOException {
        ObjectMapper json = new ObjectMapper();
        List<JsonNode> tasks = new ArrayList<>();
        try (Stream<Path> files = Files.list(events)) {
            Path log = files.filter(file -> !file.getFileName().toString().startsWith("."))
                    .findFirst()
                    .orElseThrow();
            for (String line : Files.readAllLines(log)) {
                if (line.startsWith("{\"Event\":\"SparkListenerTaskEnd\"")) {
                    tasks.add(json.readTree(line));
                }
            }
        }
        return new Work(
                tasks.size(),
                tasks.stream()
                        .flatMap(task -> task.at("/Task Info/Accumulables").findParents("Name").stream())
                        .filter(count -> count.path("Name").asText().equals("waggle: rows validated"))
                        .mapToLong(count -> count.path("Update").asLong())
                        .sum(),
                tasks.stream()
                        .mapToLong(task -> task.at("/Task Metrics/Shuffle Write Metrics/Shuffle Bytes Written")
                                .asLong())
                        .sum());
    }
}
