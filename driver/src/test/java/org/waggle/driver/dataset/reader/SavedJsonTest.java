package org.waggle.driver.dataset.reader;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.executor.prompt.task.DataFormat;

/** The same objects, as lines, as lists and over several lines. */
class SavedJsonTest {
    private static final List<String> OBJECTS = List.of(
            "{\"q\": \"Süß\", \"a\": 1.50}",
            "{\"q\": \"\\ud83d\", \"a\": 12345678901234567890}",
            "{\"a\": true, \"q\": [1e2]}");
    private static final List<String> ROWS = List.of("1.50|Süß", "12345678901234567890|\ud83d", "true|");

    @TempDir
    private Path folder;

    private SavedFiles files;

    @BeforeEach
    void wantTwoColumns() {
        files = new SavedFiles(folder, DataFormat.JSONL, new TreeSet<>(List.of("a", "q")));
    }

    private List<String> rows(String text) throws IOException {
        return files.rows("data.json", text.getBytes(UTF_8));
    }

    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r\n", "\r", "\n\n \n"})
    void eachLineIsAnObject(String end) throws IOException {
        String lines = String.join(end, OBJECTS);

        assertThat(rows(lines)).isEqualTo(ROWS);
        assertThat(rows("\uFEFF" + lines + end)).isEqualTo(ROWS);
        assertThat(files.rows("utf16.json", lines.getBytes(UTF_16))).isEqualTo(ROWS);
    }

    @Test
    void aListOfObjectsIsReadAsTheyAre() throws IOException {
        String list = "[" + String.join(",", OBJECTS) + "]";

        assertThat(rows(list)).isEqualTo(ROWS);
        assertThat(rows(list.replace("{", "\n  {\n").replace(",", "\n,") + "\n"))
                .isEqualTo(ROWS);
        assertThat(files.rows("utf16.json", list.getBytes(UTF_16))).isEqualTo(ROWS);
    }

    @Test
    void onlyUndecodableBytesMakeAnObjectInvalid() throws IOException {
        String emoji = "{\"q\": \"👍🏿\", \"a\": 1}";
        byte[] latin = "[\n{\"q\": \"Bär\"},\n{\"q\": 1, \"a\": 2}]".getBytes(StandardCharsets.ISO_8859_1);

        assertThat(rows("[" + emoji + "]")).containsExactly("1|👍🏿");
        assertThat(rows(emoji + "\n\uFEFF" + emoji)).containsExactly("1|👍🏿", "1|👍🏿");
        assertThat(files.rows("latin.json", latin))
                .containsExactly("line 2: it is not UTF-8 (save the file as UTF-8)", "2|1");
    }

    @Test
    void objectsMayTakeSeveralLines() throws IOException {
        assertThat(rows(String.join("\n", OBJECTS).replace("{", "{\n").replace("}", "\n}")))
                .isEqualTo(ROWS);
    }

    @Test
    void partsOfAFileHaveEachLineOnce() throws IOException {
        List<String> lines = new ArrayList<>();
        List<String> rows = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            lines.add("{\"q\": \"é%s\", \"a\": %d}".formatted("x".repeat(i), i));
            rows.add("%d|é%s".formatted(i, "x".repeat(i)));
        }
        byte[] text = String.join("\r\n", lines).getBytes(UTF_8);

        for (int bytes : List.of(7, 64, 500)) {
            assertThat(files.rows("data.jsonl", text, bytes)).isEqualTo(rows);
        }
        byte[] list = ("[" + String.join(",", lines) + "]").getBytes(UTF_8);
        assertThat(files.rows("list.json", list, 1000)).isEqualTo(rows);
    }

    @Test
    void linesThatAreNoObjectsAreToldOneByOne() throws IOException {
        assertThat(rows("[1, 2]\n{\"q\": 1, \"a\": 2}\n{\"q\": 1,\n{\"q\": 3, \"a\": 4},\n"))
                .containsExactly(
                        "line 1: it is not a JSON object but a list",
                        "2|1",
                        "line 3: it cannot be read as JSON (Unexpected end-of-input within/between Object entries)",
                        "line 4: it ends in a comma (must be JSON alone, or a list of objects in brackets)");
        assertThat(rows("[\n{\"q\": 1, \"a\": 2},\n[3]\n]\n"))
                .containsExactly("2|1", "line 3: it is not a JSON object but a list");
    }

    @Test
    void aListThatEndsTooEarlyIsRefused() {
        assertThatThrownBy(() -> rows("[\n{\"q\": 1, \"a\": 2},\n{\"q\": "))
                .isInstanceOf(IOException.class)
                .hasMessage("it ends in line 3, within a list or an object (is the file truncated?)");
        assertThatThrownBy(() -> rows("[\n{\"q\": 1, \"a\": 2}\n{\"q\": 1}]"))
                .isInstanceOf(IOException.class)
                .hasMessageStartingWith("line 3 cannot be read as JSON (");
    }
}
