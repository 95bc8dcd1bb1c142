package org.waggle.driver.table;

import static org.apache.spark.sql.functions.coalesce;
import static org.apache.spark.sql.functions.col;
import static org.apache.spark.sql.functions.lit;
import static org.apache.spark.sql.functions.monotonically_increasing_id;
import static org.apache.spark.sql.functions.not;
import static org.apache.spark.sql.functions.udf;
import static org.apache.spark.sql.functions.when;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.Serializable;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.RowFactory;
import org.apache.spark.sql.api.java.UDF1;
import org.apache.spark.sql.types.DataTypes;
import org.jspecify.annotations.Nullable;
import org.waggle.common.data.Problem;
import org.waggle.common.failure.RunException;
import org.waggle.driver.dataset.format.InferenceRows;
import org.waggle.driver.dataset.image.RowImages;
import org.waggle.driver.dataset.reader.RowDecoder;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.snapshot.UnseenRows;
import org.waggle.driver.dataset.source.Source;
import org.waggle.driver.dataset.validation.QuestionSet;
import org.waggle.driver.dataset.validation.Questions;
import org.waggle.driver.dataset.validation.RequiredColumns;
import org.waggle.driver.dataset.validation.RowSplit;
import org.waggle.executor.prompt.task.HeldOut;

/**
 * Divides a table into the rows that can test its models, and those that are left out as training data. No model
 * generates for the latter.
 *
 * @param noted the table with each row's position and the reason to leave it out; null while there can be none
 */
record TestRows(Dataset<Row> table, @Nullable Dataset<Row> noted) {
    private static final String POSITION = "waggle_position";
    private static final String REASON = "waggle_left_out";
    private static final String VALUES = "waggle_values";

    /** Returns all rows of a table. */
    static TestRows of(Dataset<Row> table) {
        return new TestRows(table, null);
    }

    /**
     * Leaves out the rows that ask what a model's runs have trained on.
     *
     * @param inputs how the model reads a row
     */
    TestRows unseenBy(String name, String source, Supplier<TableInputs> inputs) {
        return new UnseenRows(List.of(source))
                .trained(table.sparkSession())
                .map(trained -> new TestRows(table, unseen(trained, inputs.get(), "in the training data of " + name)))
                .orElse(this);
    }

    private Dataset<Row> unseen(Dataset<Row> trained, TableInputs inputs, String reason) {
        TableInputs.Encoded encoded = inputs.encoded(notedOrAll(), Source.Selection.WITH_ROLE);
        String[] names = encoded.rows().columns().clone();
        names[names.length - 1] = VALUES;
        Dataset<Row> rows = encoded.rows().toDF(names);
        Asked asked = new Asked(encoded.decoder(), inputs.rows(RequiredColumns.NONE));
        QuestionSet seen = Questions.shared(
                Questions.askedBy(
                        rows.select(VALUES),
                        row -> asked.by(row.getStruct(0)).stream().iterator()),
                trained);
        UDF1<Row, Boolean> isSeen =
                values -> asked.by(values).filter(seen::contains).isPresent();
        return without(rows, udf(isSeen, DataTypes.BooleanType).apply(col(VALUES)), reason)
                .drop(VALUES);
    }

    /** Gives a row that cannot be read no problem. Scoring says what is wrong with it. */
    private record Asked(RowDecoder decoder, InferenceRows prompts) implements Serializable {
        Optional<Problem> by(Row values) {
            try {
                JsonNode row = decoder.decode(values);
                return Optional.of(new RowImages(row).addedTo(prompts.problem(row)));
            } catch (BadRow | RunException e) {
                return Optional.empty();
            }
        }
    }

    /**
     * Leaves out the other rows if a column marks some as validation or test rows, by the rule of training.
     *
     * @param read the columns that have a role, and therefore mark nothing
     */
    TestRows heldOut(Collection<String> read) {
        TableColumns columns = TableColumns.of(table);
        List<String> marking = Stream.of(table.columns())
                .filter(name -> new HeldOut.Marked().readsColumn(name) && !columns.isRepeated(name))
                .filter(name -> read.stream().noneMatch(other -> columns.areSame(name, other)))
                .filter(name -> !table.where(isMarked(name)).isEmpty())
                .toList();
        String reason = "not held out by column " + String.join(" or ", marking);
        return marking.stream()
                .map(TestRows::isMarked)
                .reduce(Column::or)
                .map(isMarked -> new TestRows(table, without(notedOrAll(), not(isMarked), reason)))
                .orElse(this);
    }

    private static Column isMarked(String name) {
        UDF1<String, Boolean> holdsOut = value -> RowSplit.holdsOut(name, value);
        return udf(holdsOut, DataTypes.BooleanType)
                .apply(coalesce(TableColumns.column(name).cast("string"), lit("")));
    }

    private Dataset<Row> notedOrAll() {
        return noted != null
                ? noted
                : table.withColumn(POSITION, monotonically_increasing_id())
                        .withColumn(REASON, lit(null).cast("string"));
    }

    private static Dataset<Row> without(Dataset<Row> rows, Column condition, String reason) {
        return rows.withColumn(REASON, coalesce(col(REASON), when(condition, reason)));
    }

    /** Returns the same rows, which are divided only once if {@code keep} persists them. */
    TestRows kept(UnaryOperator<JavaRDD<Row>> keep) {
        return noted == null
                ? this
                : new TestRows(
                        table, table.sparkSession().createDataFrame(keep.apply(noted.javaRDD()), noted.schema()));
    }

    /** Returns the rows to score, in the table's order and spread over as many partitions. */
    Dataset<Row> remaining() {
        return noted == null
                ? table
                : noted.where(col(REASON).isNull())
                        .repartitionByRange(Math.max(1, table.javaRDD().getNumPartitions()), col(POSITION))
                        .sortWithinPartitions(POSITION)
                        .drop(POSITION, REASON);
    }

    /** Returns why rows are left out, if any are. A model's training data sort before a column's marks. */
    Optional<String> reason() {
        return leftOut()
                .flatMap(rows -> rows.select(REASON).orderBy(REASON).takeAsList(1).stream()
                        .map(row -> row.getString(0))
                        .findFirst());
    }

    /**
     * Appends the rows that are left out to those that {@link ComparedRows} has scored.
     *
     * @param width the number of columns of those, of which the models' are null here
     */
    JavaRDD<Row> after(JavaRDD<Row> scored, int width) {
        int own = table.columns().length;
        return leftOut()
                .map(rows -> scored.union(rows.drop(POSITION).javaRDD().map(row -> {
                    Object[] values = new Object[width];
                    for (int at = 0; at < own; at++) {
                        values[at] = row.get(at);
                    }
                    values[width - 1] = RowFactory.create(null, row.getString(own), null);
                    return RowFactory.create(values);
                })))
                .orElse(scored);
    }

    private Optional<Dataset<Row>> leftOut() {
        return Optional.ofNullable(noted).map(rows -> rows.where(col(REASON).isNotNull()));
    }
}
