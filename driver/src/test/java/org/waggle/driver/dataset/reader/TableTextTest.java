package org.waggle.driver.dataset.reader;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.storage.Storage;

class TableTextTest {
    private static final String CITIES = "id;city\n" + "1;Oslo\n".repeat(20_000) + "2;Zürich\n";

    @TempDir
    private java.nio.file.Path folder;

    private Path file(String name, String text, Charset charset) throws IOException {
        return new Path(Files.writeString(folder.resolve(name), text, charset).toUri());
    }

    private static TableText table(Path... files) {
        return new TableText(new Storage(new Configuration()), List.of(files));
    }

    @Test
    void sparkIsToldTheSeparatorAndTheMarkedEncoding() throws IOException {
        assertThat(table(file("a.csv", CITIES, UTF_8)).csvOptions(","))
                .isEqualTo(Map.of("sep", ";", "encoding", "UTF-8", "escape", "\""));
        assertThat(table(file("b.csv", CITIES, UTF_16)).csvOptions(","))
                .isEqualTo(Map.of("sep", ";", "encoding", "UTF-16BE", "escape", "\""));
    }

    @Test
    void anUndecodableByteIsFoundInAnyLineOfAnyFile() throws IOException {
        TableText csv = table(file("a.csv", CITIES, UTF_8), file("b.csv", CITIES, ISO_8859_1));
        TableText json = table(file("a.jsonl", "{}\n{\"city\": \"Zürich\"}", ISO_8859_1));

        assertThatThrownBy(() -> csv.csvOptions(","))
                .hasMessageEndingWith("b.csv: line 20002: it is not UTF-8 (save the file as UTF-8)");
        assertThatThrownBy(json::checkJsonLines)
                .hasMessageEndingWith("a.jsonl: line 2: it is not UTF-8 (save the file as UTF-8)");
    }

    @Test
    void theFilesOfATableShareOneEncoding() throws IOException {
        TableText mixed = table(file("a.csv", CITIES, UTF_8), file("b.csv", CITIES, UTF_16));

        assertThatThrownBy(() -> mixed.csvOptions(","))
                .hasMessageEndingWith("b.csv: it is UTF-16BE (save all the table's files as UTF-8)");
    }
}
