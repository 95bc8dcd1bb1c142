package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.SparkConf;
import org.apache.spark.SparkContext;
import org.apache.spark.scheduler.SparkListener;
import org.apache.spark.scheduler.SparkListenerTaskEnd;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.scan.Scans;
import org.waggle.driver.dataset.source.FileSchemaInference;
import org.waggle.driver.dataset.source.ReadingModel;
import org.waggle.driver.spark.SparkTypes;
import org.waggle.executor.prompt.task.DataFormat;

/** Datasets that are large enough for check to take a sample, and for tasks to detect their columns. */
@Tag("scale")
@ExtendWith(SharedSpark.class)
class LargeDatasetIT {
    private static final int ROWS = 30_000;

    /** So many rows with this padding exceed what the driver reads itself. */
    private static final int WIDE_ROWS = 1700;

    private static final String PADDING = " ".repeat(10_000);
    private static final String SAMPLED =
            "has 30,000 rows, so check reads a random sample of about 20,000. Its counts and warnings describe that sample";
    private static final String RECIPE = """
            models:
              policy: {type: random-llama, alphabet: "0123456789+=", hidden-size: 16, intermediate-size: 32, layers: 1, heads: 2}
            task: {path: "%s", held-out: 0}
            rewards: random
            evaluators: {}
            phases:
              - {type: grpo, passes: 1, problems: 100, allocator: 2, sampler: {settings: {max-tokens: 1}}}
            """;

    @TempDir
    private Path folder;

    @Test
    void checkReadsASampleAndEstimatesTheLengthOfAPass() throws IOException {
        Waggle.Outcome outcome = check(file(ROWS, LargeDatasetIT::sum));

        assertThat(outcome.code()).as(outcome.err()).isZero();
        assertThat(outcome.out()).contains(SAMPLED);
        // The standard deviation of the sample's size is 82.
        assertThat(number(outcome, "data: ([\\d,]+) rows")).isBetween(19_500L, 20_500L);
        assertThat(number(outcome, "passes over ([\\d,]+) rows.* \\(estimated from the sample\\)"))
                .isBetween(29_250L, 30_750L);
    }

    @Test
    void checkReadsEveryRowOnRequestAndForExamples() throws IOException {
        Path data = file(ROWS, LargeDatasetIT::sum);

        for (String option : List.of("--all-rows", "--examples=" + folder.resolve("examples.jsonl"))) {
            assertThat(check(data, option).out())
                    .contains("data: 30,000 rows: 30,000 to train on", "300 steps, 1.00 passes over 30,000 rows\n")
                    .doesNotContain("random sample");
        }
    }

    @Test
    void aColumnThatTheSampleLacksIsSoughtInEveryRow() throws IOException {
        Waggle.Outcome outcome =
                check(file(ROWS, LargeDatasetIT::sum), "--set=task.columns={prompt: question, system: sistem}");

        assertThat(outcome.out())
                .contains(
                        SAMPLED, "the sample has no value for task.columns.system, so check reads every row after all");
        assertThat(outcome.err()).contains("no row has columns.system");
    }

    @Test
    void tasksDetectAColumnThatOnlyTheLastRowHas() throws IOException, TimeoutException {
        Path data =
                file(WIDE_ROWS, row -> row < WIDE_ROWS ? "{\"question\": \"1+1=\"%s}".formatted(PADDING) : sum(row));

        long read = rowsReadByTasks(() -> assertThat(inference(data).columns(DataFormat.JSONL))
                .containsEntry("prompt", "question")
                .containsEntry("answer", "answer"));

        assertThat(read).isEqualTo(WIDE_ROWS);
    }

    @Test
    void evaluateLeavesTheDetectionOfColumnsToTasks() throws IOException, TimeoutException {
        Path data = file(WIDE_ROWS, row -> sum(row).replace("}", PADDING + "}"));

        long read = rowsReadByTasks(() -> {
            Waggle.Outcome outcome = Waggle.spark(
                    "local[2]", "evaluate", "--fool", "--reward=exact-match", "--problems=2", "--task=" + data);
            assertThat(outcome.code()).as(outcome.err()).isZero();
        });

        assertThat(read).isEqualTo(WIDE_ROWS);
    }

    @Test
    void aLargeFileThatIsNotJsonGetsOneMessage() throws IOException {
        Path data = file(WIDE_ROWS, row -> "{question" + PADDING + "}");

        assertThatThrownBy(() -> inference(data).columns(DataFormat.JSONL))
                .hasMessageStartingWith("Cannot read data %s: ".formatted(data))
                .hasMessageContaining("line 1");
    }

    @Test
    void aDroppedRowInALaterPartOfAFileIsNamedByItsLine() throws IOException {
        Path data = file(WIDE_ROWS, row -> row == 1600 ? "{\"question\": null}" : sum(row).replace("}", PADDING + "}"));

        assertThat(check(data, "--set=task.invalid=drop").out())
                .contains("1,699 to train on", "as in %s line 1600".formatted(data));
    }

    private static long rowsReadByTasks(Runnable work) throws TimeoutException {
        SparkContext spark = SharedSpark.session().sparkContext();
        AtomicLong read = new AtomicLong();
        SparkListener counter = new SparkListener() {
            @Override
            public void onTaskEnd(SparkListenerTaskEnd event) {
                SparkTypes.list(event.taskInfo().accumulables()).stream()
                        .filter(count -> count.name().contains("waggle: rows read"))
                        .forEach(count -> read.addAndGet((Long) count.update().get()));
            }
        };
        spark.addSparkListener(counter);
        try {
            work.run();
            spark.listenerBus().waitUntilEmpty(Duration.ofMinutes(5).toMillis());
        } finally {
            spark.removeSparkListener(counter);
        }
        return read.get();
    }

    private static FileSchemaInference inference(Path data) {
        return new FileSchemaInference(
                new Storage(SharedSpark.session().sparkContext().hadoopConfiguration()),
                data.toString(),
                ReadingModel.OF_TEXT,
                Optional.of(Scans.on(SharedSpark.session(), line -> {})),
                new SparkConf());
    }

    private static String sum(int row) {
        return "{\"question\": \"%d+1=\", \"answer\": \"%d\"}".formatted(row, row + 1);
    }

    private Path file(int rows, IntFunction<String> line) throws IOException {
        return Files.write(
                folder.resolve("rows.jsonl"),
                IntStream.rangeClosed(1, rows).mapToObj(line).toList());
    }

    private Waggle.Outcome check(Path data, String... options) throws IOException {
        Path recipe = Files.writeString(folder.resolve("recipe.yaml"), RECIPE.formatted(data));
        return Waggle.spark(
                "local[2]",
                Stream.concat(Stream.of("check", recipe.toString()), Stream.of(options))
                        .toArray(String[]::new));
    }

    private static long number(Waggle.Outcome outcome, String pattern) {
        Matcher found = Pattern.compile(pattern).matcher(outcome.out());
        assertThat(found.find()).as(outcome.out()).isTrue();
        return Long.parseLong(found.group(1).replace(",", ""));
    }
}
