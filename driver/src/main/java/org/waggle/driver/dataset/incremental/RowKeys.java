package org.waggle.driver.dataset.incremental;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.Serializable;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.apache.hadoop.fs.Path;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.waggle.common.storage.Json;
import org.waggle.driver.dataset.format.Fingerprint;
import org.waggle.driver.dataset.reader.RowColumns;
import org.waggle.driver.dataset.reader.RowDecoder;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.schema.ColumnPath;
import org.waggle.driver.dataset.schema.ColumnTemplate;
import org.waggle.driver.dataset.schema.RowValues;
import org.waggle.driver.dataset.source.DataOrigin;
import org.waggle.driver.dataset.source.Source;
import org.waggle.executor.prompt.task.RowTask;

/**
 * Identifies a row by the values that a run reads of it. Empty values and the order of fields do not count, so that
 * neither a new column nor a rewritten file changes a row. A series stores these keys: changing them makes all rows
 * new.
 *
 * @param readsAll whether code, such as a Python reward, also reads the columns without a role
 */
public record RowKeys(RowTask task, boolean readsAll) implements Serializable {
    /** The columns in which a table that is loaded anew each night has other values. */
    private static final Pattern STAMP = Pattern.compile(
            "(?i)(.*_)?(at|ts|timestamp)|_?(load|ingest|etl|sync|update|modifi|creat)[a-z]*?_?(at|date|time|dt)");

    private static final Pattern IMAGE = Pattern.compile("(?i)\\.(png|jpe?g|webp|gif|bmp|tiff?)\"");

    /** Opens rows with the columns that their keys need. */
    Source open(SparkSession spark, DataOrigin rows) {
        return Source.open(spark, task, rows, readsAll ? Source.Selection.ALL : Source.Selection.WITH_ROLE);
    }

    /** Returns the key of a source's rows: 128 bits in hexadecimal. */
    RowValue of(Source source) {
        RowDecoder decoder = source.decoder();
        return row ->
                HexFormat.of().formatHex(Fingerprint.of(content(decoder, row)).bits());
    }

    /** Rows that cannot be read are alike if their fault is, and so are counted as repeats. */
    private String content(RowDecoder decoder, Row row) {
        try {
            String values = Json.line(values(decoder.decode(row)));
            String file = row.getAs(RowColumns.FILE);
            // The path of an image may be relative to the row's file, so each day's folder may have its own 001.png.
            return !file.isEmpty() && IMAGE.matcher(values).find()
                    ? values + new Path(file).getParent().getName()
                    : values;
        } catch (BadRow e) {
            return e.reason();
        }
    }

    private SortedMap<String, Object> values(JsonNode row) throws BadRow {
        SortedMap<String, Object> values = new TreeMap<>();
        for (Map.Entry<String, String> role : task.columns().entrySet()) {
            // Other wording makes other questions, which a run could not tell from those that were held out.
            if (ColumnTemplate.is(role.getValue())) {
                values.put(role.getKey(), role.getValue());
            }
            List<String> paths = ColumnTemplate.paths(role.getValue());
            for (int part = 0; part < paths.size(); part++) {
                put(values, role.getKey() + " " + part, ColumnPath.value(row, paths.get(part)));
            }
        }
        row.properties().stream()
                .filter(column -> task.heldOut().readsColumn(column.getKey())
                        || (readsAll && !STAMP.matcher(column.getKey()).matches()))
                .forEach(column -> put(values, "column " + column.getKey(), column.getValue()));
        return values;
    }

    private static void put(Map<String, Object> values, String name, JsonNode value) {
        if (!RowValues.isEmpty(value)) {
            values.put(name, plain(value));
        }
    }

    private static Object plain(JsonNode value) {
        if (value.isObject()) {
            SortedMap<String, Object> fields = new TreeMap<>();
            value.properties().forEach(field -> put(fields, field.getKey(), field.getValue()));
            return fields;
        }
        if (value.isArray()) {
            return Json.elements(value).map(RowKeys::plain).toList();
        }
        return value.isNumber() ? value.decimalValue().stripTrailingZeros().toString() : value.asText();
    }
}
