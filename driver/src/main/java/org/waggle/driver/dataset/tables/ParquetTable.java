package org.waggle.driver.dataset.tables;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.hadoop.fs.Path;
import org.apache.parquet.column.ColumnDescriptor;
import org.apache.parquet.hadoop.ParquetFileReader;
import org.apache.parquet.schema.LogicalTypeAnnotation.TimeUnit;
import org.apache.parquet.schema.LogicalTypeAnnotation.TimestampLogicalTypeAnnotation;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.functions;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.reader.ParquetSchema;
import org.waggle.driver.dataset.source.Source;

/**
 * A table in Parquet files. Spark reads pandas' nanosecond timestamps only as integers, so they are converted back to
 * timestamps, rounded down to microseconds.
 *
 * @param glob the table's path as Spark reads it
 * @param files its data files
 */
record ParquetTable(Storage storage, String glob, List<Path> files) {
    private static final String REMEDY = "write it in microseconds, as with to_parquet(coerce_timestamps='us')";

    /** Returns the rows. Throws if a nanosecond timestamp is nested, or is not one in every file. */
    Dataset<Row> rows(SparkSession spark) {
        Dataset<Row> rows = Source.parquetReader(spark).parquet(glob);
        List<Map<String, String>> conversions = files.stream()
                .filter(file -> file.getName().endsWith(".parquet") && storage.length(file) > 0)
                .map(this::conversions)
                .distinct()
                .toList();
        if (conversions.size() > 1) {
            throw RunException.input(
                    "Cannot read table %s: its files differ in their nanosecond timestamps (%s)",
                    Storage.shown(files.get(0).getParent()), REMEDY);
        }
        Map<String, Column> converted = new HashMap<>();
        conversions.forEach(each -> each.forEach((name, sql) -> converted.put(name, functions.expr(sql))));
        return rows.withColumns(converted);
    }

    /** Returns the SQL expression that converts each nanosecond column of a file, by column name. */
    private Map<String, String> conversions(Path file) {
        Map<String, String> conversions = new HashMap<>();
        for (ColumnDescriptor column : columns(file)) {
            if (column.getPrimitiveType().getLogicalTypeAnnotation() instanceof TimestampLogicalTypeAnnotation type
                    && type.getUnit() == TimeUnit.NANOS) {
                String name = column.getPath()[0];
                if (column.getPath().length > 1) {
                    throw RunException.input(
                            "Cannot read table %s: column %s has nested nanosecond timestamps (%s)",
                            Storage.shown(file), name, REMEDY);
                }
                String micros = "((%s - pmod(%<s, 1000)) DIV 1000)".formatted(TableCopy.quoted(name));
                conversions.put(
                        name,
                        type.isAdjustedToUTC()
                                ? "timestamp_micros" + micros
                                : "TIMESTAMP_NTZ '1970-01-01 00:00:00' + INTERVAL '0.000001' SECOND * " + micros);
            }
        }
        return conversions;
    }

    private List<ColumnDescriptor> columns(Path file) {
        return Storage.reading(file, () -> {
            try (ParquetFileReader reader = new ParquetSchema(storage, file).open()) {
                return reader.getFileMetaData().getSchema().getColumns();
            }
        });
    }
}
