package org.waggle.driver.dataset.snapshot;

import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.spark.sql.Row;
import org.waggle.common.data.Split;
import org.waggle.driver.dataset.snapshot.SnapshotManifest.Dropped;
import org.waggle.driver.dataset.snapshot.SnapshotManifest.Part;
import org.waggle.driver.dataset.validation.RowStatus;

/**
 * What the writers of a snapshot's buckets report.
 *
 * @param rows of {@link BucketFiles#SUMMARY_SCHEMA}
 */
record BucketSummaries(List<Row> rows) {
    /** Returns the number of rows by status. */
    SortedMap<RowStatus, Long> counts() {
        SortedMap<RowStatus, Long> counts = new TreeMap<>();
        rows.stream()
                .filter(row -> row.getAs(BucketFiles.COLUMN).equals(""))
                .forEach(row -> counts.merge(
                        RowStatus.valueOf(row.getAs(BucketFiles.STATUS)), row.getAs(BucketFiles.ROWS), Long::sum));
        return counts;
    }

    /** Returns the number of problems that lack each column. */
    SortedMap<String, Long> absent() {
        SortedMap<String, Long> absent = new TreeMap<>();
        rows.stream()
                .filter(row -> !row.getAs(BucketFiles.COLUMN).equals(""))
                .forEach(row -> absent.merge(row.getAs(BucketFiles.COLUMN), row.getAs(BucketFiles.ROWS), Long::sum));
        return absent;
    }

    /** Returns the buckets' files, in order. */
    List<Part> parts() {
        return rows.stream()
                .filter(row -> row.<Long>getAs(BucketFiles.EXAMPLES) > 0)
                .map(row -> new Part(
                        row.getAs(BucketFiles.FILE),
                        row.getAs(BucketFiles.STATUS).equals(RowStatus.HELD_OUT.name()) ? Split.HELD_OUT : Split.TRAIN,
                        row.getAs(BucketFiles.EXAMPLES),
                        row.getAs(BucketFiles.BYTES)))
                .sorted(Comparator.comparing(Part::file))
                .toList();
    }

    /** Returns the reasons for invalid rows, each with the location of an example. */
    List<Dropped> dropped(Function<Row, String> locations) {
        return rows.stream()
                .filter(row -> !row.getAs(BucketFiles.REASON).equals(""))
                .map(row -> {
                    Row example = row.getAs(BucketFiles.EXAMPLE);
                    return new Dropped(
                            row.getAs(BucketFiles.REASON),
                            row.getAs(BucketFiles.ROWS),
                            example == null ? "" : locations.apply(example));
                })
                .toList();
    }
}
