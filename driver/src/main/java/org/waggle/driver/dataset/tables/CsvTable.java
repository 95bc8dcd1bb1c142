package org.waggle.driver.dataset.tables;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.DataFrameReader;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.DateType;
import org.apache.spark.sql.types.NumericType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.waggle.driver.dataset.reader.RowColumns;
import org.waggle.driver.dataset.schema.SizeLimit;

/**
 * Reads CSV files with Spark's inferred types, except where those would change a value. Spark takes the postal code
 * 01501 for 1501, the seat 12F for 12.0, and 09:30 for a time of today.
 *
 * @param dialect Spark's options for the separator, the encoding and the escape character
 */
record CsvTable(SparkSession spark, String path, Map<String, String> dialect) {
    /**
     * Matches values that are safe to read as numbers. Excludes leading zeros, more digits than a decimal holds, and
     * telephone numbers with a plus sign.
     */
    private static final String NUMBER = "^\\s*(?!\\+\\d{7,}\\s*$)[+-]?(((0|[1-9]\\d{0,37})(\\.\\d*)?|\\.\\d+)"
            + "([eE][+-]?\\d+)?|NaN|Inf(inity)?)\\s*$";

    private static final String DATE = "^\\s*\\d{4}-\\d\\d?-\\d";
    private static final String ANY = "";

    Dataset<Row> rows() {
        StructField[] inferred =
                reader().option("inferSchema", "true").csv(path).schema().fields();
        StructType texts =
                new StructType(Stream.of(inferred).map(CsvTable::asText).toArray(StructField[]::new));
        List<Column> misfits = Stream.of(inferred)
                .map(field -> functions.count(functions.when(
                        functions.not(
                                functions.col(RowColumns.quoted(field.name())).rlike(pattern(field.dataType()))),
                        1)))
                .toList();
        Row counts = reader().schema(texts)
                .csv(path)
                .select(misfits.toArray(Column[]::new))
                .first();
        StructField[] kept = IntStream.range(0, inferred.length)
                .mapToObj(i -> counts.getLong(i) == 0 ? inferred[i] : asText(inferred[i]))
                .toArray(StructField[]::new);
        return reader().schema(new StructType(kept)).csv(path);
    }

    private DataFrameReader reader() {
        return spark.read()
                .option("mode", "FAILFAST")
                .option("header", "true")
                .option("multiLine", "true")
                .option("maxCharsPerColumn", SizeLimit.TEXT_BYTES)
                .options(dialect);
    }

    private static String pattern(DataType type) {
        if (type instanceof NumericType) {
            return NUMBER;
        }
        return type instanceof DateType || type.typeName().startsWith("timestamp") ? DATE : ANY;
    }

    private static StructField asText(StructField field) {
        return DataTypes.createStructField(field.name(), DataTypes.StringType, true);
    }
}
