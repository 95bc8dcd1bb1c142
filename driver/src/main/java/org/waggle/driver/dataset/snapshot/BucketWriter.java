package org.waggle.driver.dataset.snapshot;

import java.io.IOException;
import java.util.Iterator;
import java.util.Map;
import org.apache.hadoop.fs.Path;
import org.apache.spark.TaskContext;
import org.apache.spark.api.java.function.MapPartitionsFunction;
import org.apache.spark.sql.Row;
import org.apache.spark.util.LongAccumulator;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.message.Term;
import org.waggle.common.storage.SerializableStorage;
import org.waggle.driver.dataset.validation.RowStatus;
import org.waggle.driver.dataset.validation.ValidatedRows;

/**
 * Writes the problems of one bucket (hash partition) of a dataset snapshot, and returns row counts by status. Rows
 * arrive sorted by question, then with held-out rows first, then by content.
 *
 * @param folder the snapshot folder
 * @param separatesSplits whether to drop the training rows whose question is also held out
 * @param packers the packer of each split that uses sequence packing
 * @param written counts the rows for the display of progress
 */
record BucketWriter(
        SerializableStorage hadoop,
        String folder,
        boolean separatesSplits,
        Map<RowStatus, Packer> packers,
        LongAccumulator written)
        implements MapPartitionsFunction<Row, Row> {
    @Override
    public Iterator<Row> call(Iterator<Row> rows) {
        HeldOutOverlap overlap = new HeldOutOverlap();
        try (BucketFiles files = new BucketFiles(hadoop.open(), new Path(folder), packers)) {
            while (rows.hasNext()) {
                Row row = rows.next();
                requireOwnBucket(row);
                written.add(1);
                files.add(separatesSplits ? overlap.status(row) : ValidatedRows.status(row), row);
            }
            return files.finish().iterator();
        } catch (IOException e) {
            throw new RunException(
                    FailureKind.RESOURCE, "Cannot write %s: %s".formatted(Term.path(folder), e.getMessage()), e);
        }
    }

    /**
     * Throws unless the row's bucket number is this task's partition id. They would differ on a Spark distribution that
     * hashes differently from {@link PartitionKeys}.
     */
    private static void requireOwnBucket(Row row) {
        int bucket = row.getAs(ValidatedRows.BUCKET);
        if (bucket != TaskContext.getPartitionId()) {
            throw new IllegalStateException(
                    "Spark sent bucket %d to partition %d".formatted(bucket, TaskContext.getPartitionId()));
        }
    }
}
