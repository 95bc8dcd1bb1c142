package org.waggle.driver.dataset.source;

import java.util.List;
import java.util.Optional;
import org.apache.hadoop.fs.FileStatus;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.waggle.common.warning.Warning;
import org.waggle.driver.dataset.lake.ConnectedTable;
import org.waggle.driver.spark.SparkTypes;
import scala.math.BigInt;

/** The source of a dataset's rows: files or a table. */
public sealed interface DataOrigin {
    /** Returns the estimated size in bytes. */
    long bytes();

    /** Returns the source files to record in the dataset snapshot's manifest. */
    List<SourceFile> files();

    /** Returns what the user should know about the way in which the rows are read. */
    List<Warning> warnings();

    /** Returns which of the rows are read. */
    RowChoice choice();

    /** Returns the same data, of which other rows are read. */
    DataOrigin only(RowChoice other);

    /**
     * Rows stored in files.
     *
     * @param condition the SQL that selects the rows of Parquet files
     */
    record Files(List<FileStatus> found, List<Warning> warnings, String condition, RowChoice choice)
            implements DataOrigin {
        public Files {
            found = List.copyOf(found);
            warnings = List.copyOf(warnings);
        }

        /** Creates the origin of all rows of some files. */
        public Files(List<FileStatus> found, List<Warning> warnings) {
            this(found, warnings, "true", RowChoice.ALL);
        }

        @Override
        public Files only(RowChoice other) {
            return new Files(found, warnings, condition, other);
        }

        @Override
        public long bytes() {
            return found.stream().mapToLong(FileStatus::getLen).sum();
        }

        @Override
        public List<SourceFile> files() {
            return found.stream()
                    .map(file -> new SourceFile(file.getPath().toString(), file.getLen(), file.getModificationTime()))
                    .toList();
        }
    }

    /**
     * A table or query result, whose storage only Spark knows.
     *
     * @param folder the table folder that has the rows, if the recipe names one
     * @param losses what the rows lack of the data that they are computed from, with the warnings of any folder
     */
    record Rows(Dataset<Row> rows, Optional<ConnectedTable> folder, List<Warning> losses, RowChoice choice)
            implements DataOrigin {
        /** A size of at least this many bytes means that Spark has no estimate. */
        private static final long KNOWN = 1L << 45;

        /** Creates the origin of all these rows. */
        public Rows(Dataset<Row> rows, Optional<ConnectedTable> folder, List<Warning> losses) {
            this(rows, folder, losses, RowChoice.ALL);
        }

        /** Creates an origin without losses. */
        public Rows(Dataset<Row> rows, Optional<ConnectedTable> folder) {
            this(rows, folder, List.of());
        }

        /** Creates the origin of a query's rows. */
        public Rows(Dataset<Row> rows) {
            this(rows, Optional.empty());
        }

        /** Creates the origin of a table folder's rows. */
        public Rows(ConnectedTable folder) {
            this(folder.rows(), Optional.of(folder));
        }

        @Override
        public Rows only(RowChoice other) {
            return new Rows(rows, folder, losses, other);
        }

        @Override
        public List<Warning> warnings() {
            return folder.filter(any -> losses.isEmpty())
                    .map(ConnectedTable::warnings)
                    .orElse(losses);
        }

        /**
         * Returns Spark's estimate, capped at the input tables' total, because Spark sizes a join as the product of its
         * sides.
         */
        @Override
        public long bytes() {
            LogicalPlan plan = rows.queryExecution().optimizedPlan();
            return Math.min(
                    estimate(plan),
                    SparkTypes.list(plan.collectLeaves()).stream()
                            .mapToLong(Rows::estimate)
                            .sum());
        }

        private static long estimate(LogicalPlan plan) {
            BigInt estimate = plan.stats().sizeInBytes();
            return estimate.isValidLong() && estimate.toLong() < KNOWN ? estimate.toLong() : 0;
        }

        @Override
        public List<SourceFile> files() {
            return List.of();
        }
    }
}
