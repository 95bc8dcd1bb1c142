package org.waggle.driver.dataset.source;

import java.util.List;
import org.apache.hadoop.fs.FileStatus;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.waggle.driver.spark.SparkTypes;
import scala.math.BigInt;

/** The source of a dataset's rows: files or a table. */
public sealed interface DataOrigin {
    /** Returns the estimated size in bytes. */
    long bytes();

    /** Returns the source files to record in the dataset snapshot's manifest. */
    List<SourceFile> files();

    /** Rows stored in files. */
    record Files(List<FileStatus> found) implements DataOrigin {
        /** Copies the list. */
        public Files {
            found = List.copyOf(found);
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

    /** A table or query result, whose storage only Spark knows. */
    record Rows(Dataset<Row> rows) implements DataOrigin {
        /** A size of at least this many bytes means that Spark has no estimate. */
        private static final long KNOWN = 1L << 45;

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
