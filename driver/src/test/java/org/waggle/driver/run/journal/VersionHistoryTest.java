package org.waggle.driver.run.journal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.storage.Storage;
import org.waggle.driver.run.journal.VersionHistory.Entry;
import org.waggle.driver.spark.Release;

class VersionHistoryTest {
    private static final Release OLD = new Release("0.2.0", "a");
    private static final Release NEW = new Release("0.3.0", "b");

    @TempDir
    File folder;

    private final List<String> printed = new ArrayList<>();

    private VersionHistory history() {
        return new VersionHistory(
                new Storage(new Configuration()), new RunFolder(new Path(folder.toURI())), printed::add);
    }

    @Test
    void aResumedRunGetsAnEntryOnlyForAnotherBuild() {
        history().begin(0, OLD);
        history().begin(10, OLD);
        history().begin(20, NEW);

        assertThat(history().entries().orElseThrow())
                .containsExactly(new Entry(1, "0.2.0", "a"), new Entry(21, "0.3.0", "b"));
    }

    @Test
    void aBuildWhoseStepsAreRepeatedIsForgotten() {
        history().begin(0, OLD);
        history().begin(20, NEW);
        history().begin(20, OLD);

        assertThat(history().entries().orElseThrow()).containsExactly(new Entry(1, "0.2.0", "a"));
    }

    @Test
    void aBuildClaimsNoStepThatWasFinishedBeforeIt() {
        history().begin(7, 7);
        assertThat(history().entries().orElseThrow()).isEmpty();

        history().begin(7, 9);
        assertThat(history().entries().orElseThrow()).extracting(Entry::step).containsExactly(8);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "[{",
                "[] []",
                "null",
                "7",
                "{}",
                "[null]",
                "[[]]",
                "[{\"step\": 1}]",
                "\0\0\0\0",
                "\0\0\0[\377\377\377\377",
                "\211PNG\377"
            })
    void aCorruptFileIsKeptAndReportedOnce(String content) throws IOException {
        byte[] bytes = content.getBytes(StandardCharsets.ISO_8859_1);
        Files.write(new File(folder, "versions.json").toPath(), bytes);

        history().begin(3, NEW);
        history().begin(5, NEW);

        assertThat(history().entries().orElseThrow()).containsExactly(new Entry(4, "0.3.0", "b"));
        assertThat(new File(folder, "versions.json.corrupt")).hasBinaryContent(bytes);
        assertThat(printed)
                .singleElement()
                .asString()
                .startsWith("note: ")
                .contains("versions.json is corrupt")
                .endsWith("kept as versions.json.corrupt");
    }

    @Test
    void aSecondCorruptFileDoesNotReplaceTheFirst() throws IOException {
        for (String content : List.of("first", "second")) {
            Files.writeString(new File(folder, "versions.json").toPath(), content);
            history().begin(3, NEW);
        }

        assertThat(new File(folder, "versions.json.corrupt")).hasContent("first");
        assertThat(new File(folder, "versions.json.corrupt-2")).hasContent("second");
    }
}
