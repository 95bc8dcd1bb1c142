package org.waggle.driver.dataset.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.Path;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.catalyst.expressions.GenericRowWithSchema;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.data.Problem;
import org.waggle.common.storage.SerializableStorage;
import org.waggle.driver.dataset.Settings;
import org.waggle.driver.dataset.snapshot.SnapshotManifest.Part;
import org.waggle.driver.dataset.validation.RowStatus;

@Tag("slow")
class SplitFilesTest {
    private final SerializableStorage hadoop = new SerializableStorage(new Configuration());

    @TempDir
    private File folder;

    @Test
    void aFileEndsAtItsDecodedSizeAndTheRowsKeepTheirOrder() throws IOException {
        List<Problem> rows = IntStream.range(0, 23)
                .mapToObj(row -> new Problem("id" + row, "p".repeat(1000), "", Map.of()))
                .toList();
        List<Row> summaries;
        try (SplitFiles files = new SplitFiles(
                hadoop.open(), new Path(folder.toString(), "train-00000"), RowStatus.TRAIN, null, 2000)) {
            for (Problem row : rows) {
                files.add(row);
            }
            summaries = files.finish().stream().map(SplitFilesTest::named).toList();
        }

        List<Part> parts = new BucketSummaries(summaries).parts();
        SnapshotTask task = new SnapshotTask(
                Settings.of(Map.of("prompt", "p")),
                hadoop,
                folder.toString(),
                parts,
                Set.of(),
                new SourceColumns(List.of(), List.of()));

        assertThat(parts)
                .hasSize(12)
                .extracting(Part::file)
                .startsWith("train-00000.parquet", "train-00000_00001.parquet");
        assertThat(task.problems()).containsExactlyElementsOf(rows);
        assertThat(summaries.stream()
                        .mapToLong(row -> row.<Long>getAs(BucketFiles.ROWS))
                        .sum())
                .isEqualTo(23);
    }

    private static Row named(Row row) {
        return new GenericRowWithSchema(
                IntStream.range(0, row.size()).mapToObj(row::get).toArray(), BucketFiles.SUMMARY_SCHEMA);
    }
}
