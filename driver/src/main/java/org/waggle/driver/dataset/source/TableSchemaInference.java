package org.waggle.driver.dataset.source;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.spark.SparkThrowable;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.NumericType;
import org.apache.spark.sql.types.StringType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.resolve.NamedColumns;
import org.waggle.driver.dataset.format.PromptImageColumn;
import org.waggle.driver.dataset.layout.FirstRows;
import org.waggle.driver.dataset.reader.ColumnText;
import org.waggle.driver.dataset.reader.JsonColumns;
import org.waggle.driver.dataset.reader.ReadFailure;
import org.waggle.driver.dataset.reader.RowColumns;
import org.waggle.driver.dataset.reader.RowDecoder;
import org.waggle.driver.dataset.schema.Schema;
import org.waggle.driver.spark.Transfers;
import org.waggle.executor.prompt.task.Table;

/** Infers column roles from the schema of a table or of Parquet files, for recipes that name no columns. */
public final class TableSchemaInference {

    /**
     * The maximum distinct values read from a column. It exceeds the number of two-digit indices, so these values
     * reveal whether the column holds only such indices.
     */
    private static final int MAX_DISTINCT_VALUES = 128;

    /** The number of rows sampled to infer a JSON column's type. */
    private static final int SAMPLED_ROWS = 10_000;

    /** The number of rows whose texts are sampled. */
    private static final int SAMPLED_TEXTS = 100;

    private TableSchemaInference() {}

    /**
     * Infers the column of each role in a query's result.
     *
     * @param path the table's name in error messages
     * @throws RunException if the table does not exist, or no column can be the prompt
     */
    public static SortedMap<String, String> columns(SparkSession spark, String path, String query) {
        return columns(rows(spark, path, query), path);
    }

    /** Returns the column of each role in a table. Reads rows only where the types do not decide. */
    public static SortedMap<String, String> columns(Dataset<Row> rows, String path) {
        return columns(rows, path, ReadingModel.OF_TEXT);
    }

    /** As {@link #columns(Dataset, String)}, for a particular model. */
    public static SortedMap<String, String> columns(Dataset<Row> rows, String path, ReadingModel model) {
        return detection(List.of(rows.schema()), reader -> reader.accept(rows), Optional.empty())
                .roles(path, model);
    }

    /** Returns the column of each role from the types alone. A JSON column counts as a list, as most are. */
    public static SortedMap<String, String> columns(StructType types, String path, NamedColumns named) {
        ObjectNode samples = (ObjectNode) new Schema().addTypes(types).samples();
        jsonColumns(List.of(types))
                .forEach((name, field) -> samples.set(
                        name,
                        JsonColumns.ownType(field) instanceof NumericType
                                ? samples.numberNode(0)
                                : samples.arrayNode().add(Schema.ANY_TEXT)));
        return new ColumnDetection(new Schema().addTypes(samples), columns -> {})
                .roles(path, ReadingModel.naming(named));
    }

    /**
     * Prepares to detect the columns of a table.
     *
     * @param types its schema, or those of its files
     * @param rows passes the table to a reader; called only where the types do not decide, so it may start Spark
     * @param first reads the first texts without Spark, if they are in a small file
     */
    static ColumnDetection detection(
            List<StructType> types, Consumer<Consumer<Dataset<Row>>> rows, Optional<FirstRows> first) {
        Map<String, StructField> json = jsonColumns(types);
        Schema schema = new Schema();
        types.forEach(schema::addTypes);
        json.keySet().forEach(((ObjectNode) schema.samples())::putNull);
        if (!json.isEmpty()) {
            rows.accept(table -> sample(table, List.copyOf(json.values()), SAMPLED_ROWS, schema::addTypes));
        }
        List<String> texts = types.stream()
                .flatMap(type -> Stream.of(type.fields()))
                .filter(field -> field.dataType() instanceof StringType && !json.containsKey(field.name()))
                .map(StructField::name)
                .distinct()
                .toList();
        // A text may be a label, a conversation or a copy of other columns, which its type does not show.
        if (!texts.isEmpty()) {
            Schema sampled = new Schema();
            first.ifPresent(file -> file.columns(texts, SAMPLED_TEXTS, sampled::add));
            // Spark may write an empty first part.
            if (sampled.names().isEmpty()) {
                rows.accept(table -> sample(table, unique(table, texts), SAMPLED_TEXTS, sampled::add));
            }
            texts.stream().filter(sampled::hasValues).forEach(((ObjectNode) schema.samples())::putNull);
            schema.addAll(sampled);
        }
        return new ColumnDetection(
                schema, names -> rows.accept(table -> names.forEach(name -> measure(table, name, json, schema))));
    }

    private static List<StructField> unique(Dataset<Row> rows, List<String> names) {
        return Stream.of(rows.schema().fields())
                .filter(field -> names.contains(field.name()))
                .filter(field -> Collections.frequency(List.of(rows.columns()), field.name()) == 1)
                .toList();
    }

    private static void sample(Dataset<Row> rows, List<StructField> fields, int count, Consumer<JsonNode> consumer) {
        Source.Encoded encoded = encoded(rows, fields);
        decode(selected(rows, encoded).takeAsList(count).iterator(), encoded.decoder(), consumer);
    }

    private static Map<String, StructField> jsonColumns(List<StructType> types) {
        Map<String, StructField> json = new LinkedHashMap<>();
        types.stream()
                .flatMap(type -> Stream.of(type.fields()))
                .filter(field -> JsonColumns.paths(field).contains("") || ColumnText.isVariant(field.dataType()))
                .forEach(field -> json.putIfAbsent(field.name(), field));
        return json;
    }

    private static Source.Encoded encoded(Dataset<Row> rows, List<StructField> fields) {
        return Source.encoded(fields, rows.schema(), Source.Selection.WITH_ROLE);
    }

    private static Dataset<Row> selected(Dataset<Row> rows, Source.Encoded encoded) {
        return rows.select(encoded.columns().toArray(Column[]::new));
    }

    private static void decode(Iterator<Row> rows, RowDecoder decoder, Consumer<JsonNode> consumer) {
        rows.forEachRemaining(row -> decoder.tryDecode(row).ifPresent(consumer));
    }

    /** Returns the schema of each partition of a JSON column. */
    private static List<Schema> schemas(Dataset<Row> rows, StructField field) {
        Source.Encoded encoded = encoded(rows, List.of(field));
        RowDecoder decoder = encoded.decoder();
        return Transfers.collect(selected(rows, encoded).javaRDD().mapPartitions(partition -> {
            Schema schema = new Schema();
            decode(partition, decoder, schema::add);
            return List.of(schema).iterator();
        }));
    }

    private static void measure(Dataset<Row> rows, String name, Map<String, StructField> json, Schema schema) {
        Column column = functions.col(RowColumns.quoted(name));
        Dataset<Row> present = rows.where(column.isNotNull());
        StructField asJson = json.get(name);
        if (asJson != null) {
            schemas(present, asJson).forEach(schema::addAll);
        } else if (schema.sample(name).isArray()) {
            present.select(functions.size(column))
                    .distinct()
                    .collectAsList()
                    .forEach(row -> schema.measureList(name, row.getInt(0)));
        } else {
            present.select(column.cast("string"))
                    .distinct()
                    .takeAsList(MAX_DISTINCT_VALUES)
                    .forEach(row ->
                            schema.add(JsonNodeFactory.instance.objectNode().put(name, row.getString(0))));
        }
    }

    /** Returns the column with the images that a table's prompts show, by its name and type. */
    public static Optional<String> promptImageColumn(StructType types) {
        return PromptImageColumn.of(new Schema().addTypes(types));
    }

    /** Returns a query's DataFrame without reading any rows. */
    public static Dataset<Row> rows(SparkSession spark, String path, String query) {
        try {
            return spark.sql(query);
        } catch (Exception e) {
            // Spark's Scala code throws checked exceptions without declaring them.
            throw e instanceof SparkThrowable
                    ? new RunException(
                            FailureKind.INPUT,
                            "Cannot read %s: %s".formatted(Table.described(path), ReadFailure.errorMessage(e)),
                            e)
                    : ReadFailure.of(path, e);
        }
    }
}
