package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.apache.hadoop.conf.Configuration;
import org.apache.parquet.example.data.Group;
import org.apache.parquet.example.data.simple.SimpleGroup;
import org.apache.parquet.hadoop.ParquetWriter;
import org.apache.parquet.hadoop.example.ExampleParquetWriter;
import org.apache.parquet.io.LocalOutputFile;
import org.apache.parquet.schema.MessageType;
import org.apache.parquet.schema.MessageTypeParser;
import org.apache.spark.SparkConf;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.scan.Scans;
import org.waggle.driver.dataset.source.FileSchemaInference;
import org.waggle.driver.dataset.source.ReadingModel;
import org.waggle.executor.prompt.task.DataFormat;

/** The columns of Parquet files are detected like a table's, and Spark starts only if their values decide. */
class ParquetColumnsIT {
    private static final String RECIPE = """
            models: {policy: {type: random-llama, alphabet: "ABC. \\ncefhilnorstw", max-positions: 256}}
            task: {path: "%s", held-out: 0}
            rewards: random
            evaluators: {}
            phases: [{type: grpo, steps: 1, problems: 1, sampler: {settings: {max-tokens: 1}}}]
            """;

    @TempDir
    private Path folder;

    /** Writes one row. The choices have the type that datasets gives its Json features. */
    private void write(String name, String choices, int answer) throws IOException {
        MessageType type = MessageTypeParser.parseMessageType(
                "message row { required binary question (STRING); required binary %s; required int32 answer;"
                                .formatted(choices)
                        + " required int64 written (TIMESTAMP(NANOS,false)); }");
        Path file = Files.createDirectories(folder.resolve("data")).resolve(name);
        try (ParquetWriter<Group> writer = ExampleParquetWriter.builder(new LocalOutputFile(file))
                .withType(type)
                .build()) {
            writer.write(new SimpleGroup(type)
                    .append("question", "A".repeat(answer))
                    .append(type.getFieldName(1), "[\"B\", \"C\"]")
                    .append("answer", answer)
                    .append("written", 0L));
        }
    }

    private Map<String, String> columns(Optional<Scans> scans) {
        String path = folder.resolve("data").toString();
        return new FileSchemaInference(
                        new Storage(new Configuration()), path, ReadingModel.OF_TEXT, scans, new SparkConf())
                .columns(DataFormat.PARQUET);
    }

    @Test
    void typesAloneNeedNoCluster() throws IOException {
        write("a.parquet", "note (STRING)", 1);
        Scans refused = new Scans(
                () -> {
                    throw new AssertionError("Spark was started");
                },
                line -> {});

        assertThat(columns(Optional.of(refused))).isEqualTo(Map.of("prompt", "question", "answer", "answer"));
    }

    @Test
    @Tag("slow")
    void withoutAClusterALocalSessionReadsTheValues() throws IOException {
        write("a.parquet", "choices (JSON)", 1);
        write("b.parquet", "choices (JSON)", 2);

        assertThat(columns(Optional.empty()))
                .containsEntry("prompt_choices", "choices")
                .containsEntry("answer_from_1", "answer");
    }

    @Test
    @Tag("slow")
    void separateExecutorsReadTheValuesOfAllFiles() throws IOException {
        write("a.parquet", "choices (JSON)", 1);
        write("b.parquet", "choices (JSON)", 2);
        Path recipe = Files.writeString(folder.resolve("recipe.yaml"), RECIPE.formatted(folder.resolve("data")));

        Waggle.Outcome outcome = Waggle.spark("local-cluster[1,1,1024]", "check", recipe.toString());

        assertThat(outcome.code()).as(outcome.err()).isZero();
        // Counted from 0, the second file's answer would name no choice.
        assertThat(outcome.out()).contains("2 to train on");
    }
}
