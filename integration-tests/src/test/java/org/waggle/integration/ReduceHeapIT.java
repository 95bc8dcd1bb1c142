package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

    @TempDir
    private Path folder;

    @ParameterizedTest
    @CsvSource({"64, 476", "256, 1"})
    void anyNumberOfLanesFitsAHeapOf600Megabytes(int lanes, int shards) throws IOException {
        Files.createDirectories(Path.of(Objects.requireNonNull(System.getenv("SPARK_HOME")), "jars"));
        Path recipe = Files.writeString(folder.resolve("wide.yaml"), RECIPE.formatted(lanes, shards));

        RunFiles cluster = train(
                recipe,
                "local-cluster[1,2,600]",
                "--conf=spark.executor.memory=600m",
                "--conf=spark.task.maxFailures=1");

        assertThat(cluster.model(1))
                .hasSizeGreaterThan(13_000_000)
                .isEqualTo(train(recipe, "local[2]").model(1));
    }

    private RunFiles train(Path recipe, String master, String... settings) throws IOException {
        Path run = Files.createTempDirectory(folder, "run");
        List<String> command = new ArrayList<>(List.of("train", recipe.toString(), "--run=" + run));
        command.addAll(List.of(settings));
        Waggle.Outcome outcome = Waggle.spark(master, command.toArray(String[]::new));
        assertThat(outcome.code()).as(outcome.err()).isZero();
        return new RunFiles(run);
    }
}
