package org.waggle.curation.preference;

import java.util.Map;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.api.java.function.FilterFunction;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Encoders;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.waggle.common.spi.Reward;
import org.waggle.common.storage.SerializableStorage;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.snapshot.ReservedQuestions;
import org.waggle.driver.dataset.snapshot.Snapshot;
import org.waggle.driver.dataset.source.DataOrigin;
import org.waggle.driver.dataset.source.DataOrigins;
import org.waggle.driver.dataset.source.Source;
import org.waggle.driver.dataset.validation.RequiredColumns;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.executor.prompt.task.RowTask;

/**
 * An open preference dataset.
 *
 * @param rows in the schema {@link Rows#READ}
 */
record PairSource(Dataset<Row> rows, PairReader reader) {
    /** Returns whether marks hold out rows. As in training, a mark that all rows have tells none apart. */
    boolean obeysMarks() {
        PairReader own = reader;
        return !rows.filter((FilterFunction<Row>) row -> !own.isMarked(row)).isEmpty();
    }

    /** Opens a dataset with the columns that some rewards need. */
    static PairSource open(
            JavaSparkContext spark, RowTask data, Map<String, Reward> rewards, boolean readsConversations) {
        SparkSession session = SparkSession.builder().getOrCreate();
        Storage storage = HadoopSettings.storage(spark);
        RequiredColumns required = RequiredColumns.of(data, rewards);
        boolean isTyped = required.consumers().selection() == Source.Selection.ALL_TYPED;
        DataOrigin origin = new DataOrigins(session, storage).all(data);
        Source source = Source.open(session, data, origin, isTyped ? Source.Selection.ALL_TYPED : Source.Selection.ALL);
        PairReader reader = new PairReader(
                data,
                source.decoder(),
                required,
                readsConversations,
                new SerializableStorage(HadoopSettings.of(spark)),
                new ReservedQuestions(new Snapshot(spark, data, null, RequiredColumns.NONE), origin)
                        .areAskedBy(source));
        return new PairSource(source.rows().mapPartitions(reader, Encoders.row(Rows.READ)), reader);
    }
}
