package org.waggle.driver.dataset.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPOutputStream;
import org.apache.hadoop.conf.Configuration;
import org.apache.parquet.hadoop.example.ExampleParquetWriter;
import org.apache.parquet.io.LocalOutputFile;
import org.apache.parquet.schema.MessageTypeParser;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.storage.Storage;
import org.waggle.executor.prompt.task.DataFormat;

/** What a recipe needn't say of its data. */
@Tag("slow")
class FileSchemaInferenceTest {
    @TempDir
    private Path folder;

    private FileSchemaInference look(String name) {
        return new FileSchemaInference(
                new Storage(new Configuration()), folder.resolve(name).toString());
    }

    private Map<String, String> columns(String name, String text) throws IOException {
        Files.writeString(folder.resolve(name), text);
        return look(name).columns(look(name).format());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '~',
            value = {
                "a.jsonl ~ {\"question\": \"1+1=\", \"answer\": 2}",
                "a.json ~ [{\"question\": \"1+1=\", \"answer\": 2}]",
                "a.csv ~ id,question,answer|1,1+1=,2",
                "a.csv ~ id, question, answer|1, \"1, 2, 3?\", 4",
                "a.csv ~ id;question;answer|1;1+1=;2",
                "a.csv ~ question\tanswer|1+1=\t2"
            })
    void questionsAndAnswersAreKnownByTheirNames(String name, String text) throws IOException {
        assertThat(columns(name, text.replace('|', '\n'))).isEqualTo(Map.of("prompt", "question", "answer", "answer"));
    }

    @Test
    void aPromptMayBeAChatAndAnAnswerLieInside() throws IOException {
        assertThat(
                        columns(
                                "a.jsonl",
                                "{\"prompt\": [{\"role\": \"user\", \"content\": \"1+1=\"}], \"reward_model\": {\"ground_truth\": \"2\"}}"))
                .isEqualTo(Map.of("messages", "prompt", "answer", "reward_model.ground_truth"));
    }

    @Test
    void pairsNeedNoQuestion() throws IOException {
        assertThat(columns("a.jsonl", "{\"chosen\": \"a b\", \"rejected\": \"a c\"}"))
                .isEqualTo(Map.of("chosen", "chosen", "rejected", "rejected"));
    }

    @Test
    void parquetSaysItInItsSchema() throws IOException {
        ExampleParquetWriter.builder(new LocalOutputFile(folder.resolve("part-0.parquet")))
                .withType(MessageTypeParser.parseMessageType(
                        "message row { required group Messages (LIST) { repeated group list { required binary element (STRING); } }"
                                + " required binary answer (STRING); }"))
                .build()
                .close();

        assertThat(look("").format()).isEqualTo(DataFormat.PARQUET);
        assertThat(look("").columns(DataFormat.PARQUET)).isEqualTo(Map.of("messages", "Messages", "answer", "answer"));
    }

    @Test
    void spacesAroundANameAreNoPartOfIt() throws IOException {
        assertThat(columns("a.csv", "Question , Answer \n1+1=,2\n")).containsOnlyKeys("prompt", "answer");
    }

    @Test
    void aTitleIsSkippedAboveUsualNamesAndToldAboveOthers() throws IOException {
        for (String title : List.of("Sums of our school\n", "Sums,,\n,,\n")) {
            assertThat(columns("a.csv", title + "question,answer,level\n1+1=,2,1\n"))
                    .isEqualTo(columns("a.csv", "question,answer,level\n1+1=,2,1\n"));
        }
        assertThatThrownBy(() -> columns("a.csv", "Sums of our school\nsum,result\n1+1=,2\n"))
                .hasMessageContaining("it has Sums of our school (set task.columns")
                .hasMessageEndingWith("a CSV file needs a header line)");
        assertThatThrownBy(() -> columns("a.csv", "Sums,,\n,,\nsum,result,level\n1+1=,2,1\n"))
                .hasMessageEndingWith("(delete any lines above the header)");
    }

    @Test
    void whatNobodyCanTellIsAskedFor() throws IOException {
        assertThatThrownBy(() -> columns("a.csv", "a,b\n1,2\n"))
                .hasMessageContaining("which column of data")
                .hasMessageContaining("it has a, b (set task.columns");
        assertThatThrownBy(() -> columns("a.xlsx", "PK"))
                .hasMessageEndingWith("it is a workbook (save the sheet as CSV in UTF-8)");
        assertThatThrownBy(() -> columns("a.parquet", "version https://git-lfs.github.com/spec/v1"))
                .hasMessageEndingWith("(run git lfs pull)");
        assertThatThrownBy(() -> columns("a.arrow", "question")).hasMessageEndingWith("it is not an Arrow file");
        assertThatThrownBy(() -> columns("a.bin", "PK")).hasMessageContaining("no name ends in .jsonl");
        assertThatThrownBy(() -> look("b.csv").format()).hasMessageContaining("there is no such file or folder");
    }

    @Test
    void aFileWithoutAReadableRowGetsTheCause() throws IOException {
        Files.writeString(folder.resolve("a.csv"), "question,answer\nBär?,ja\n", StandardCharsets.ISO_8859_1);
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(packed)) {
            out.write("question,answer\n1+1=,2\n".getBytes(StandardCharsets.UTF_8));
        }

        assertThatThrownBy(() -> look("a.csv").columns(DataFormat.CSV))
                .hasMessageEndingWith("a.csv: line 2: it is not UTF-8 (save the file as UTF-8)");
        for (int length : new int[] {5, 20, packed.size() - 2}) {
            Files.write(folder.resolve("b.csv.gz"), Arrays.copyOf(packed.toByteArray(), length));
            assertThatThrownBy(() -> look("b.csv.gz").columns(DataFormat.CSV))
                    .hasMessageContaining("b.csv.gz: it ")
                    .hasMessageEndingWith("(is the file truncated?)");
        }
    }

    @Test
    void columnsComeFromAllRowsOfAllFiles() throws IOException {
        Files.writeString(
                folder.resolve("a.jsonl"),
                "{\"instruction\": \"q\", \"label\": 1}\n".repeat(5000)
                        + "{broken\n{\"input\": \"i\", \"label\": 7}\n");
        Files.writeString(folder.resolve("b.jsonl"), "{\"system\": \"s\", \"output\": \"a\"}");

        assertThat(look("").columns(DataFormat.JSONL))
                .isEqualTo(Map.of(
                        "prompt", "instruction", "prompt_input", "input", "system", "system", "completion", "output"));
    }
}
