package org.waggle.driver.dataset.source;

import static org.apache.spark.sql.functions.udf;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.Serializable;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.api.java.UDF1;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.jspecify.annotations.Nullable;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.reader.RowColumns;
import org.waggle.driver.dataset.reader.RowDecoder;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.schema.Schema;

/**
 * The columns that {@code partitionBy} moves from the rows to folder names such as {@code lang=en}. A file's own column
 * of the same name takes precedence.
 *
 * @param types each column's type: numeric or boolean if all its values are, as in a CSV file
 */
record PartitionColumns(Map<String, DataType> types) implements Serializable {
    private static final Pattern FOLDER = Pattern.compile("(?<=/)([^/=]+)=([^/]*)(?=/)");
    private static final String NULL = "__HIVE_DEFAULT_PARTITION__";

    /** Finds the columns of a dataset's files. As in Spark, a folder that {@code path} itself names adds none. */
    static PartitionColumns of(Storage storage, String path, List<FileStatus> files) {
        List<String> named =
                List.of(DataFiles.qualified(storage, path).toUri().getPath().split("/", -1));
        Map<String, DataType> types = new LinkedHashMap<>();
        files.stream()
                .flatMap(
                        file -> FOLDER.matcher(file.getPath().toUri().getPath()).results())
                .filter(folder ->
                        !named.contains(folder.group()) && !folder.group(2).equals(NULL))
                .forEach(folder -> types.merge(
                        unescaped(folder.group(1)), type(unescaped(folder.group(2))), PartitionColumns::wider));
        return new PartitionColumns(types);
    }

    private static DataType type(String value) {
        JsonNode typed = Schema.typed(JsonNodeFactory.instance.textNode(value));
        if (typed.isNumber() && value.matches("-?[0-9]{1,18}")) {
            return DataTypes.LongType;
        }
        if (typed.isNumber() && value.contains(".")) {
            return DataTypes.DoubleType;
        }
        return typed.isBoolean() ? DataTypes.BooleanType : DataTypes.StringType;
    }

    private static DataType wider(DataType one, DataType other) {
        if (one.equals(other)) {
            return one;
        }
        boolean areNumbers = Set.of(one, other).equals(Set.of(DataTypes.LongType, DataTypes.DoubleType));
        return areNumbers ? DataTypes.DoubleType : DataTypes.StringType;
    }

    private static String unescaped(String text) {
        return URLDecoder.decode(
                text.replaceAll("%(?!\\p{XDigit}{2})", "%25").replace("+", "%2B"), StandardCharsets.UTF_8);
    }

    private static Map<String, String> texts(URI file) {
        Map<String, String> texts = new HashMap<>();
        for (Matcher folder = FOLDER.matcher(file.getPath()); folder.find(); ) {
            texts.put(unescaped(folder.group(1)), unescaped(folder.group(2)));
        }
        texts.values().removeIf(NULL::equals);
        return texts;
    }

    /** Returns the columns' values in all rows of a file. */
    ObjectNode values(URI file) {
        Map<String, String> texts = texts(file);
        ObjectNode values = JsonNodeFactory.instance.objectNode();
        types.forEach((name, type) -> {
            JsonNode text = values.put(name, texts.get(name)).get(name);
            if (!text.isNull() && !type.equals(DataTypes.StringType)) {
                values.set(name, Schema.typed(text));
            }
        });
        return values;
    }

    /** Adds the columns to rows that Spark reads; {@code file} is a row's URI. */
    Dataset<Row> addTo(Dataset<Row> rows, Column file) {
        Dataset<Row> all = rows;
        for (Map.Entry<String, DataType> column : types.entrySet()) {
            if (Stream.of(rows.columns()).noneMatch(column.getKey()::equalsIgnoreCase)) {
                Column text =
                        udf(new Text(column.getKey()), DataTypes.StringType).apply(file);
                all = all.withColumn(column.getKey(), text.cast(column.getValue()));
            }
        }
        return all;
    }

    /** Adds the columns to decoded lines. */
    RowDecoder addTo(RowDecoder lines) {
        return types.isEmpty() ? lines : new Decoder(lines, this);
    }

    private record Text(String column) implements UDF1<String, @Nullable String> {
        @Override
        public @Nullable String call(String file) {
            return texts(URI.create(file)).get(column);
        }
    }

    private record Decoder(RowDecoder decoder, PartitionColumns columns) implements RowDecoder.Wrapper {
        @Override
        public JsonNode decode(Row row) throws BadRow {
            ObjectNode decoded = (ObjectNode) decoder.decode(row);
            columns.values(URI.create(row.getAs(RowColumns.FILE)))
                    .properties()
                    .forEach(column -> decoded.putIfAbsent(column.getKey(), column.getValue()));
            return decoded;
        }
    }
}
