package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.waggle.integration.VllmRuns.MODEL;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.storage.Json;
import org.waggle.driver.table.RowSampling;
import org.waggle.driver.table.TableModel;
import org.waggle.executor.text.tokenizer.Tokenizer;

/** Uses a model whose generation settings suppress every token but {@code z}. */
@Tag("slow")
@ExtendWith(SharedSpark.class)
class GenerationSettingsIT {
    private static final int VOCABULARY = 408;

    @TempDir
    private Path model;

    @BeforeEach
    void copyTheModel() throws IOException {
        try (Stream<Path> files = Files.list(MODEL)) {
            for (Path file : files.toList()) {
                Files.copy(file, model.resolve(file.getFileName()));
            }
        }
        try (Tokenizer tokenizer = Tokenizer.open(MODEL)) {
            int[] z = tokenizer.encode("z");
            int[] others = IntStream.range(0, VOCABULARY)
                    .filter(token -> token != z[z.length - 1])
                    .toArray();
            Files.write(
                    model.resolve("generation_config.json"),
                    Json.page(Map.of("suppress_tokens", others, "repetition_penalty", 1.3)));
        }
    }

    @Test
    void transformAppliesThem() {
        Dataset<Row> rows = SharedSpark.session().sql("SELECT 'Hello there' prompt");

        Row row = TableModel.open(SharedSpark.session(), model.toString())
                .answered(rows, "prompt", "reply", new SamplingSettings(0, 0, 1, 0, 3), RowSampling.one(1))
                .first();

        assertThat(row.<String>getAs("reply")).isEqualTo("zzz");
    }

    @Test
    void generateAppliesThemWithoutAHint() {
        Waggle.Outcome outcome = Waggle.run("generate", model.toString(), "--prompt=Hello", "--max-tokens", "3");

        assertThat(outcome.out().strip()).isEqualTo("Hellozzz");
        assertThat(outcome.err()).doesNotContain("generation_config.json");
    }

    @Test
    void aTrainedModelAndItsExportsDecodeAsInTraining(@TempDir Path folder) throws IOException {
        String run = VllmRuns.in(folder)
                .trained("own", "--steps=1", "--model=" + model, "--lora=true")
                .root()
                .toString();
        Path merged = folder.resolve("merged");
        Path adapter = folder.resolve("adapter");
        Waggle.run("export", run, "--out=" + merged);
        Waggle.run("export", run, "--out=" + adapter, "--adapter-only");

        String reply = generated(run);
        assertThat(reply).startsWith("Hello").isNotEqualTo("Hellozzz");
        for (Path export : List.of(merged, adapter)) {
            Path settings = export.resolve("generation_config.json");
            assertThat(settings).content().doesNotContain("repetition_penalty", "suppress_tokens");
            assertThat(generated(export.toString())).isEqualTo(reply);
            Files.write(settings, Files.readAllBytes(model.resolve("generation_config.json")));
            assertThat(generated(export.toString())).isEqualTo("Hellozzz");
        }
    }

    private static String generated(String source) {
        Waggle.Outcome outcome = Waggle.run("generate", source, "--prompt=Hello", "--max-tokens", "3");
        assertThat(outcome.code()).as(outcome.err()).isZero();
        return outcome.out().strip();
    }

    @Test
    void trainingSamplesFromTheUnchangedPolicy(@TempDir Path folder) throws IOException {
        VllmRuns runs = VllmRuns.in(folder);

        RunFiles own = runs.trained("own", "--steps=1", "--model=" + model);

        assertThat(VllmRuns.values(own, "logp_sampled")).isNotEmpty().isEqualTo(VllmRuns.values(own, "logp_policy"));
    }
}
