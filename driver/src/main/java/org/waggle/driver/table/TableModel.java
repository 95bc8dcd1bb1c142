package org.waggle.driver.table;

import java.util.UUID;
import org.apache.hadoop.fs.Path;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.api.java.function.MapPartitionsFunction;
import org.apache.spark.broadcast.Broadcast;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Encoders;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructType;
import org.waggle.common.data.Precision;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Storage;
import org.waggle.driver.spark.Message;
import org.waggle.executor.inference.InferenceModel;
import org.waggle.executor.inference.ModelLoader;
import org.waggle.executor.model.ModelChoice;
import org.waggle.executor.model.ModelExport;
import org.waggle.executor.model.SavedSettings;

/**
 * A model that answers the rows of tables, on all executors.
 *
 * <p>An answer depends on the row's text, the model and the seed alone: a retry, another partition or {@code limit}
 * give the same.
 *
 * @param key names it on executors, where it stays open from one table to the next
 * @param model what is opened on executors
 */
public record TableModel(String key, InferenceModel model) {
    /** Behind the name of the column of answers: why a row has none. */
    public static final String REASON = "_reason";

    /**
     * Opens a model, without its weights.
     *
     * @param source a run, of which the newest checkpoint is taken, or the folder of a model, where executors see it
     * @throws RunException if there is none
     */
    public static TableModel open(SparkSession spark, String source) {
        ModelLoader loader =
                new ModelLoader(new Storage(spark.sparkContext().hadoopConfiguration()), Precision.BFLOAT16);
        return new TableModel(UUID.randomUUID().toString(), loader.read(source, ModelChoice.NEWEST));
    }

    /**
     * The table with two columns more: the answer, and where there is none the reason.
     *
     * @param question the column of texts that are answered
     * @param answer name of the new column
     * @throws RunException if the table has no such texts, or a column of a new name already
     */
    public Dataset<Row> answered(
            Dataset<Row> table, String question, String answer, SamplingSettings settings, long seed) {
        return with(table, answer, DataTypes.StringType, new Answers(text(table, question), settings, seed));
    }

    /**
     * The table with two columns more: the log-probability of a reply that it has, and where there is none the reason.
     *
     * @param question the column of texts that are replied to
     * @param reply the column of replies
     * @param score name of the new column: the sum over the reply's tokens and its end, at temperature 1
     * @throws RunException if the table has no such texts, or a column of a new name already
     */
    public Dataset<Row> scored(Dataset<Row> table, String question, String reply, String score) {
        return with(table, score, DataTypes.DoubleType, new ReplyScores(text(table, question), text(table, reply)));
    }

    /** Writes it into a folder in Hugging Face layout, whole and in float32; an adapter is part of its weights. */
    public void save(Path folder) {
        ModelExport export =
                new ModelExport(new Storage(SparkSession.active().sparkContext().hadoopConfiguration()), folder);
        export.check();
        export.write(model.model());
        new SavedSettings(export.storage(), folder).save(model.precision());
    }

    private Dataset<Row> with(Dataset<Row> table, String column, DataType type, RowsWithColumns.Work work) {
        StructType schema = table.schema();
        for (String added : new String[] {column, column + REASON}) {
            if (schema.getFieldIndex(added).isDefined()) {
                throw RunException.input("Invalid column: %s (the table has one already; name another)", added);
            }
        }
        Broadcast<Message<InferenceModel>> sent = JavaSparkContext.fromSparkContext(
                        table.sparkSession().sparkContext())
                .broadcast(new Message<>(model));
        String name = key;
        return table.mapPartitions(
                (MapPartitionsFunction<Row, Row>)
                        rows -> new RowsWithColumns(rows, sent.value().value(), name, work),
                Encoders.row(schema.add(column, type, true).add(column + REASON, DataTypes.StringType, true)));
    }

    /** Place of a column of texts. */
    private static int text(Dataset<Row> table, String column) {
        StructType schema = table.schema();
        if (schema.getFieldIndex(column).isEmpty()) {
            throw RunException.input(
                    "Unknown column: %s (the table has %s)", column, String.join(", ", schema.fieldNames()));
        }
        if (!schema.apply(column).dataType().equals(DataTypes.StringType)) {
            throw RunException.input(
                    "Invalid column: %s is %s (must be text)",
                    column, schema.apply(column).dataType().simpleString());
        }
        return schema.fieldIndex(column);
    }
}
