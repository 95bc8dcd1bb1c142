package org.waggle.driver.dataset.snapshot;

import java.util.List;
import org.apache.hadoop.fs.Path;
import org.apache.spark.api.java.function.MapFunction;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Encoders;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.waggle.common.data.Split;
import org.waggle.common.storage.LiteralPaths;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.validation.ValidatedRows;

/** Reads the problems of a stored snapshot with Spark, as held-out {@link ValidatedRows} of one bucket. */
final class StoredProblems {
    private StoredProblems() {}

    /** Returns the files of one split of the snapshot in a folder, if any. */
    static List<String> files(Storage storage, Path folder, Split split) {
        return SnapshotManifest.read(storage, folder)
                .map(manifest -> files(folder, manifest, split))
                .orElse(List.of());
    }

    /** Returns the files of one split of the snapshot that has this manifest. */
    static List<String> files(Path folder, SnapshotManifest manifest, Split split) {
        return manifest.parts().stream()
                .filter(part -> part.split() == split)
                .map(part -> new Path(folder, part.file()).toString())
                .toList();
    }

    /** Reads the problems in the given files, if any. */
    static Dataset<Row> rows(SparkSession spark, List<String> files) {
        if (files.isEmpty()) {
            return spark.createDataFrame(List.<Row>of(), ValidatedRows.SCHEMA);
        }
        MapFunction<Row, Row> validated = row -> ValidatedRows.problem(ValidatedRows.problem(row), true, 1);
        return spark.read()
                .parquet(files.stream().map(Path::new).map(LiteralPaths::glob).toArray(String[]::new))
                .map(validated, Encoders.row(ValidatedRows.SCHEMA));
    }
}
