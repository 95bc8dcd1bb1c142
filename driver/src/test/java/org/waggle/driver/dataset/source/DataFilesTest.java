package org.waggle.driver.dataset.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.hadoop.conf.Configuration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Storage;
import org.waggle.executor.prompt.task.DataFormat;

class DataFilesTest {
    @TempDir
    private Path folder;

    @BeforeEach
    void files() throws IOException {
        for (String name : List.of(
                "10:30.jsonl", "a1.jsonl", "a[1].jsonl", "b[x].jsonl", "c%41 #.jsonl", "old/d:1.jsonl", "_e.jsonl")) {
            Path file = folder.resolve(name);
            Files.createDirectories(file.getParent());
            Files.writeString(file, "{}\n");
        }
    }

    private List<String> found(String path) {
        return new DataFiles(new Storage(new Configuration()), DataFormat.JSONL)
                .of(folder + "/" + path).stream()
                        .map(file -> folder.relativize(
                                        Path.of(file.getPath().toUri().getPath()))
                                .toString())
                        .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"10:30.jsonl", "a1.jsonl", "b[x].jsonl", "c%41 #.jsonl", "old/d:1.jsonl"})
    void aNameMeansItsFile(String name) {
        assertThat(found(name)).containsExactly(name);
    }

    @ParameterizedTest
    @ValueSource(strings = {"{old/d*,old/*.jsonl}", "{old,old/d*}"})
    void overlappingAlternativesListAFileOnce(String pattern) {
        assertThat(found(pattern)).containsExactly("old/d:1.jsonl");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '=', textBlock = """
            a[1].jsonl         = a1.jsonl
            {1,a}*.jsonl       = 10:30.jsonl a1.jsonl a[1].jsonl
            */*:?.jsonl        = old/d:1.jsonl
            old                = old/d:1.jsonl
            *:*                = 10:30.jsonl
            """)
    void aPatternFitsBesideAnyName(String pattern, String names) {
        assertThat(found(pattern)).containsExactly(names.split(" "));
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            m%E4rz.jsonl,           ''
            m%E4rz.jsonl,           *.jsonl
            m%E4rz/part.jsonl,      ''
            m%E4rz/part.jsonl,      */part.jsonl
            """)
    void dataWhoseNameTheLocaleCannotDecodeAreRefused(String escaped, String path) throws IOException {
        writeEscaped(escaped);

        assertThatThrownBy(() -> found(path))
                .isInstanceOf(RunException.class)
                .hasMessageMatching(
                        "Cannot read data .*/m.rz\\S* is not \\S+, the encoding of this JVM's locale .*rename it\\)");
    }

    @Test
    void suchANameDoesNotMatterInAFileThatIsNoData() throws IOException {
        writeEscaped("old/m%E4rz.pdf");

        assertThat(found("old")).containsExactly("old/d:1.jsonl");
    }

    /** Only a URI can give a name any bytes, such as those of Latin-1. */
    private void writeEscaped(String name) throws IOException {
        Path file = Path.of(URI.create(folder.toUri() + name));
        Files.createDirectories(file.getParent());
        Files.writeString(file, "{}\n");
    }

    private void write(String name, String text) throws IOException {
        Path file = folder.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }

    @Test
    void aMovedStreamHasOnlyItsCommittedFiles() throws IOException {
        for (String name : List.of("expired", "compacted", "newest", "failed")) {
            write("sink/%s.jsonl".formatted(name), "{}");
        }
        String batch = "v1\n{\"path\":\"file:///former%%20folder/%s.jsonl\",\"action\":\"add\"}";
        write("sink/_spark_metadata/8", batch.formatted("expired"));
        write("sink/_spark_metadata/9.compact", batch.formatted("compacted"));
        write("sink/_spark_metadata/10", batch.formatted("newest"));
        write("sink/_spark_metadata/.11.tmp", batch.formatted("failed"));

        assertThat(found("sink")).containsExactly("sink/compacted.jsonl", "sink/newest.jsonl");
    }

    @Test
    void aStreamWithoutACommittedBatchHasNoData() throws IOException {
        write("sink/_spark_metadata/0", "v1");
        write("sink/failed.jsonl", "{}");

        assertThatThrownBy(() -> found("sink")).hasMessageEndingWith("no streaming query has committed its files");
    }

    @Test
    void whatIsNotThereIsNamed() {
        assertThatThrownBy(() -> found("x*.jsonl"))
                .isInstanceOf(RunException.class)
                .hasMessageEndingWith("/x*.jsonl: there is no such file or folder");
    }

    @Test
    void aMissingPathSaysWhereItWasSoughtIfTheDefaultFileSystemIsNotLocal() {
        Configuration hadoop = new Configuration();
        hadoop.set("fs.defaultFS", "viewfs://lake");
        hadoop.set("fs.viewfs.mounttable.lake.link./data", folder.toUri().toString());

        assertThatThrownBy(() -> new DataFiles(new Storage(hadoop), DataFormat.JSONL).of("/data/sums.jsonl"))
                .hasMessageContaining("no such file or folder at viewfs://lake/data/sums.jsonl")
                .hasMessageEndingWith("for a local file, write file:///data/sums.jsonl)");
    }
}
