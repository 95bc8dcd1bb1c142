package org.waggle.integration;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

@ExtendWith(SharedSpark.class)
@Tag("slow")
class LabelBalanceIT {
    @TempDir
    private Path folder;

    private String rows(DataPreview data, int desirable) throws IOException {
        return data.file(
                "a.jsonl",
                IntStream.range(0, 20)
                        .mapToObj(i ->
                                "{'prompt':'%d + 1?','completion':'%d','label':%b}".formatted(i, i + 1, i < desirable))
                        .toArray(String[]::new));
    }

    /** Returns the gradient's norm on all 20 rows. */
    private double norm(DataPreview data, String name, String weights) throws IOException {
        Path recipe =
                Files.writeString(folder.resolve(name + ".yaml"), """
            models: {policy: '%s'}
            task: %s
            engine: {lanes: 1, threads-per-lane: 1, shards: 1, precision: float32}
            warnings: {strict: true}
            phases: [{type: kto, steps: 1, batch-size: 20, objective: {%s}}]
            """.formatted(data.model(), rows(data, 4), weights));
        RunFiles run = Waggle.trained(recipe.toString(), folder.resolve(name));
        return requireNonNull(run.metrics().get(0).numbers().get("grad_norm"));
    }

    @Test
    void theRarerLabelWeighsMoreUnlessAWeightIsSet() throws IOException {
        DataPreview data = new DataPreview(folder);

        assertThat(norm(data, "default", ""))
                .isEqualTo(norm(data, "stated", "desirable-weight: 2.5, undesirable-weight: 0.625"));
    }

    @Test
    void rowsOfOneLabelAreRefused() throws IOException {
        DataPreview data = new DataPreview(folder);

        data.shown(rows(data, 20), "kto");

        assertThat(data.refusals()).singleElement().asString().contains("20 rows are desirable and 0 undesirable");
    }
}
