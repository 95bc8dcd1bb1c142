package org.waggle.driver.dataset.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.hadoop.conf.Configuration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.data.Records;
import org.waggle.common.data.Split;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.snapshot.SnapshotManifest.Dropped;
import org.waggle.driver.dataset.snapshot.SnapshotManifest.Part;
import org.waggle.driver.dataset.source.SourceFile;
import org.waggle.driver.dataset.validation.RowStatus;

class SnapshotManifestTest {
    private static final Storage STORAGE = new Storage(new Configuration());

    @TempDir
    private Path folder;

    private org.apache.hadoop.fs.Path place() {
        return new org.apache.hadoop.fs.Path(folder.toUri());
    }

    private SnapshotManifest manifest() {
        return new SnapshotManifest(
                SnapshotManifest.VERSION,
                "Dataset[…]",
                new TreeMap<>(Map.of(RowStatus.TRAIN, 9L, RowStatus.HELD_OUT, 2L, RowStatus.DUPLICATE, 1L)),
                List.of(new Part("train-00000.parquet", Split.TRAIN, 9, 4)),
                List.of(new SourceFile("file:/data.jsonl", 120, 1_700_000_000_000L)),
                List.of(),
                new TreeMap<>(),
                List.of(),
                new SourceColumns(List.of(), List.of()),
                List.of(),
                0);
    }

    @Test
    void itReadsBackAsItWasWritten() throws IOException {
        Files.write(folder.resolve("train-00000.parquet"), new byte[4]);

        manifest().write(STORAGE, place());

        assertThat(SnapshotManifest.read(STORAGE, place())).contains(manifest());
    }

    @Test
    void withoutItThereIsNoSnapshot() throws IOException {
        Files.write(folder.resolve("train-00000.parquet"), new byte[4]);

        assertThat(SnapshotManifest.read(STORAGE, place())).isEmpty();
    }

    @Test
    void aFileThatIsMissingOrCutIsNamed() throws IOException {
        manifest().write(STORAGE, place());
        Path file = folder.resolve("train-00000.parquet");

        assertThatThrownBy(() -> SnapshotManifest.read(STORAGE, place()))
                .hasMessage("Cannot read file:" + file + ": it is missing (restore the file)");
        Files.write(file, new byte[3]);
        assertThatThrownBy(() -> SnapshotManifest.read(STORAGE, place()))
                .hasMessage(
                        "Cannot read file:" + file + ": it has 3 bytes, but its manifest records 4 (restore the file)");
    }

    @Test
    void oneThatAnEarlierVersionWroteIsRead() throws IOException {
        Files.write(folder.resolve("train-00000.parquet"), new byte[4]);
        Files.writeString(folder.resolve("manifest.json"), """
                {"version": 1, "settings": "Dataset[…]", "counts": {"TRAIN": 9, "HELD_OUT": 2, "DUPLICATE": 1},
                 "parts": [{"file": "train-00000.parquet", "split": "TRAIN", "rows": 9, "bytes": 4}],
                 "sources": [{"path": "file:/data.jsonl", "bytes": 120, "modified": 1700000000000}]}
                """);

        assertThat(SnapshotManifest.read(STORAGE, place())).contains(Records.with(manifest(), "version", 1));
    }

    @Test
    void theHintLinesOfAnEarlierReleaseStayInItsSummary() throws IOException {
        Files.writeString(folder.resolve("manifest.json"), """
                {"version": 1, "settings": "", "counts": {}, "parts": [], "sources": [], "dropped": [], "absent": {},
                 "summary": ["format: Alpaca", "hint: look"], "source_columns": {"names": [], "typed": []}}
                """);

        SnapshotManifest read = SnapshotManifest.read(STORAGE, place()).orElseThrow();
        read.write(STORAGE, place());

        assertThat(read.summary()).containsExactly("format: Alpaca", "hint: look");
        assertThat(read.warnings()).isEmpty();
        assertThat(SnapshotManifest.read(STORAGE, place())).contains(read);
    }

    @Test
    void whyRowsAreDroppedIsToldWithTheCounts() {
        SnapshotManifest manifest = new SnapshotManifest(
                SnapshotManifest.VERSION,
                "Dataset[…]",
                new TreeMap<>(Map.of(RowStatus.TRAIN, 9L, RowStatus.INVALID, 1203L)),
                List.of(),
                List.of(),
                List.of(
                        new Dropped("column 'a' is null", 1200, "data/x.jsonl line 4"),
                        new Dropped("other reasons", 3, "")),
                new TreeMap<>(),
                List.of(),
                new SourceColumns(List.of(), List.of()),
                List.of(),
                0);

        assertThat(DataCounts.of(manifest))
                .isEqualTo("1,212 rows: 9 to train on, 0 held out, 1,203 dropped as invalid"
                        + " (1,200: column 'a' is null, as in data/x.jsonl line 4; 3: other reasons)");
    }

    @Test
    void countsAreToldInOneLine() {
        assertThat(DataCounts.of(manifest().counts()))
                .isEqualTo("12 rows: 9 to train on, 2 held out, 1 dropped as duplicates");
    }
}
