package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.spark.sql.SparkSession;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.waggle.driver.spark.SparkSessions;

/** The reduce of a 13 MB gradient, on an executor whose heap could not hold the parts of 62 lanes. */
@Tag("scale")
class ReduceHeapIT {
    private static final String RECIPE = """
            models:
              policy:
                {type: random-llama, alphabet: "0123456789+=", hidden-size: 256, intermediate-size: 768, layers: 4,
                 heads: 4, key-value-heads: 4, max-positions: 16}
            task: {type: addition, min-operand: 1, max-operand: 99, max-sum: 198, prompt: "{a}+{b}=", held-out: 0}
            engine: {lanes: %d, threads-per-lane: 1, shards: %d, precision: float32}
            phases: [{type: sft, steps: 1, batch-size: %1$d}]
            """;

    private static final Map<Width, RunFiles> IN_ONE_PROCESS = new HashMap<>();

    @TempDir
    private static Path folder;

    @AutoClose
    private static SparkSession cluster;

    record Width(int lanes, int shards) {}

    static List<Width> widths() {
        return List.of(new Width(64, 476), new Width(256, 1));
    }

    /** The runs in one process come first, because a JVM can have only one Spark context. */
    @BeforeAll
    static void start() throws IOException {
        try (SparkSession local = SharedSpark.session()) {
            for (Width width : widths()) {
                IN_ONE_PROCESS.put(width, train(width, local));
            }
        }
        Map<String, String> settings = Map.of(
                "spark.executor.extraJavaOptions", String.join(" ", ChildJvms.options()),
                "spark.executor.extraClassPath", ChildJvms.classPath(),
                "spark.executor.memory", "600m",
                "spark.task.maxFailures", "1",
                "spark.ui.enabled", "false");
        cluster = SparkSession.builder()
                .sparkContext(SparkSessions.open("tests", "local-cluster[1,2,600]", settings)
                        .sc())
                .getOrCreate();
    }

    @ParameterizedTest
    @MethodSource("widths")
    void anyNumberOfLanesFitsAHeapOf600Megabytes(Width width) throws IOException {
        assertThat(train(width, cluster).model(1))
                .hasSizeGreaterThan(13_000_000)
                .isEqualTo(Objects.requireNonNull(IN_ONE_PROCESS.get(width)).model(1));
    }

    private static RunFiles train(Width width, SparkSession spark) throws IOException {
        Path recipe = Files.writeString(folder.resolve("wide.yaml"), RECIPE.formatted(width.lanes(), width.shards()));
        Path run = Files.createTempDirectory(folder, "run");
        Waggle.Outcome outcome = Waggle.run(
                "train",
                recipe.toString(),
                "--run=" + run,
                "--master=" + spark.sparkContext().master());
        assertThat(outcome.code()).as(outcome.err()).isZero();
        return new RunFiles(run);
    }
}
