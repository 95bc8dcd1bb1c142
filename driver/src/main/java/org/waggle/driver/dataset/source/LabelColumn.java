package org.waggle.driver.dataset.source;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.Serializable;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.jspecify.annotations.Nullable;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.recipe.resolve.ResolutionContext.LabelData;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.format.InferenceRows;
import org.waggle.driver.dataset.label.JsonTypes;
import org.waggle.driver.dataset.label.LabelType;
import org.waggle.driver.dataset.reader.JsonColumns;
import org.waggle.driver.dataset.reader.RowDecoder;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.schema.ColumnPath;
import org.waggle.driver.dataset.schema.RowValues;
import org.waggle.driver.spark.Transfers;
import org.waggle.executor.prompt.task.BadRowAction;
import org.waggle.executor.prompt.task.DataFormat;
import org.waggle.executor.prompt.task.Dataset;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.prompt.task.Table;

/**
 * Finds the type of a dataset's labels.
 *
 * @param path the column, or a field within one
 * @param trained the type that the model has learned; null for none. Labels that have no type of their own keep it if
 *     they all fit it, since new rows may lack a rare field, and JSON has no dates
 */
public record LabelColumn(String path, @Nullable LabelType trained) implements Serializable {
    /** The type of some labels, and whether all fit the trained one. */
    private record Found(DataType type, boolean fit) implements Serializable {
        static final Found NONE = new Found(DataTypes.NullType, true);

        Found and(Found later) {
            return new Found(JsonTypes.common(type, later.type), fit && later.fit);
        }
    }

    /**
     * Returns the {@link #type} of a recipe's labels as DDL; empty if their format is unknown, which its reader
     * reports.
     *
     * @param trained DDL too, or empty
     * @param session computes with a session, given the data's name for messages
     */
    public static String ddl(
            LabelData labels,
            String trained,
            Storage storage,
            BiFunction<String, Function<SparkSession, LabelType>, LabelType> session) {
        LabelColumn column = new LabelColumn(labels.column(), trained.isEmpty() ? null : LabelType.parse(trained));
        return rowsOf(labels)
                .map(rows -> session.apply(rows.path(), spark -> column.type(spark, storage, rows))
                        .ddl())
                .orElse("");
    }

    /** Returns whether an expression of {@code task.extract} matches any value, and reads no further than that. */
    public static boolean matchesAny(
            LabelData values,
            String expression,
            Storage storage,
            BiFunction<String, Function<SparkSession, Boolean>, Boolean> session) {
        InferenceRows reader = new InferenceRows(
                values.column(), Map.of(), Map.of(RowTask.PROMPT, expression), true, new PromptRecipe.Plain());
        return rowsOf(values)
                .map(data -> session.apply(data.path(), spark -> {
                    DataOrigin origin = new DataOrigins(spark, storage).all(data);
                    Source source = Source.open(spark, data, origin, Source.Selection.WITH_ROLE);
                    return matchesAny(source.rows().javaRDD(), source.decoder(), reader, RowTask.PROMPT);
                }))
                .orElse(false);
    }

    /** Returns whether any row's value for a role matches the reader's expression. */
    public static boolean matchesAny(JavaRDD<Row> rows, RowDecoder decoder, InferenceRows reader, String role) {
        return !rows.filter(row -> decoder.tryDecode(row).stream().anyMatch(json -> reader.matches(json, role)))
                .isEmpty();
    }

    private static Optional<RowTask> rowsOf(LabelData labels) {
        Map<String, String> roles = Map.of(RowTask.PROMPT, labels.column());
        return labels.path().isEmpty()
                ? Optional.of(Table.whole(labels.name(), labels.sql(), roles))
                : DataFormat.named(labels.format())
                        .map(format ->
                                Dataset.whole(labels.path(), format, roles, BadRowAction.DROP, BadRowAction.DROP));
    }

    /**
     * Returns the type that the data declares, or else the one that a pass over its labels finds.
     *
     * @param data names the rows; only its columns with a role are decoded
     * @throws org.waggle.common.failure.RunException if a label cannot have that type
     */
    private LabelType type(SparkSession spark, Storage storage, RowTask data) {
        DataOrigin origin = new DataOrigins(spark, storage).all(data);
        Source source = Source.open(spark, data, origin, Source.Selection.WITH_ROLE);
        if (hasNames(ClassLabels.of(storage, data, origin))) {
            return new LabelType(DataTypes.StringType);
        }
        return declared(source.types()).orElseGet(() -> {
            Found found = found(source.rows(), source.decoder());
            return trained != null && found.fit() ? trained : checked(found.type());
        });
    }

    /**
     * Returns the type in which a table's labels are compared with predictions: the trained one if they all fit it,
     * even if the table declares another.
     *
     * @param labels encodes their column
     * @throws org.waggle.common.failure.RunException if a label cannot have that type
     */
    public LabelType type(org.apache.spark.sql.Dataset<Row> table, Source.Encoded labels) {
        if (hasNames(ClassLabels.of(table.schema()))) {
            return new LabelType(DataTypes.StringType);
        }
        Optional<LabelType> known = trained == null ? declared(table.schema()) : Optional.empty();
        if (known.isPresent()) {
            return known.get();
        }
        Found found = found(table.select(labels.columns().toArray(Column[]::new)), labels.decoder());
        return trained != null && found.fit()
                ? trained
                : declared(table.schema()).orElseGet(() -> checked(found.type()));
    }

    private boolean hasNames(ClassLabels classes) {
        return !classes.ofColumn(path).isEmpty();
    }

    /** Returns the type that a table declares for the labels; empty if it has none, or they are JSON text. */
    public Optional<LabelType> declared(StructType table) {
        return declared(table, path).map(this::checked);
    }

    private static Optional<DataType> declared(StructType columns, String path) {
        try {
            return ColumnPath.step(List.of(columns.fieldNames()), path).flatMap(step -> {
                StructField field = columns.apply(step.column());
                Optional<DataType> type = Optional.of(field.dataType())
                        .filter(any -> JsonColumns.paths(field).isEmpty());
                return step.rest().isEmpty()
                        ? type
                        : type.filter(StructType.class::isInstance)
                                .flatMap(parts -> declared((StructType) parts, step.rest()));
            });
        } catch (BadRow e) {
            return Optional.empty();
        }
    }

    private LabelType checked(DataType type) {
        return LabelType.of(type, "label " + path);
    }

    private Found found(org.apache.spark.sql.Dataset<Row> labels, RowDecoder decoder) {
        return Transfers.collect(labels.javaRDD()
                        .mapPartitions(rows -> List.of(found(rows, decoder)).iterator()))
                .stream()
                .reduce(Found.NONE, Found::and);
    }

    private Found found(Iterator<Row> rows, RowDecoder decoder) {
        Found found = Found.NONE;
        while (rows.hasNext()) {
            found = found.and(label(rows.next(), decoder)
                    .map(label -> new Found(JsonTypes.of(label), fits(label)))
                    .orElse(Found.NONE));
        }
        return found;
    }

    /** An invalid row is reported, with its place, when the snapshot is written. */
    private Optional<JsonNode> label(Row row, RowDecoder decoder) {
        try {
            return decoder.isBlank(row)
                    ? Optional.empty()
                    : RowValues.optional(decoder.decode(row), path)
                            .filter(label -> !label.isTextual()
                                    || !label.asText().strip().matches("|null"));
        } catch (BadRow e) {
            return Optional.empty();
        }
    }

    private boolean fits(JsonNode label) {
        try {
            return trained != null && !trained.text(label, path).isEmpty();
        } catch (BadRow e) {
            return false;
        }
    }
}
