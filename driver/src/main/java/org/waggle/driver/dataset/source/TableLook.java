package org.waggle.driver.dataset.source;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.SortedMap;
import org.apache.spark.SparkThrowable;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;

/** What a table says of itself, for a recipe that names no more than the table. */
public final class TableLook {
    private TableLook() {}

    /**
     * What is in which column, by the columns' names: role to column.
     *
     * @param path how a message calls the table
     * @param query gives its rows
     * @throws RunException if there is no such table, or no column can be the question
     */
    public static SortedMap<String, String> columns(SparkSession spark, String path, String query) {
        return DataLook.columns(object(rows(spark, path, query).schema()), path);
    }

    /** The rows; none is read yet. */
    public static Dataset<Row> rows(SparkSession spark, String path, String query) {
        try {
            return spark.sql(query);
        } catch (Exception e) {
            // What Spark refuses is declared as a checked exception in Scala alone.
            throw e instanceof SparkThrowable
                    ? new RunException(
                            FailureKind.INPUT, "Cannot read data %s: %s".formatted(path, ReadFailure.said(e)), e)
                    : ReadFailure.of(path, e);
        }
    }

    /** Lists as lists and groups as objects. */
    private static ObjectNode object(StructType type) {
        ObjectNode object = JsonNodeFactory.instance.objectNode();
        for (StructField field : type.fields()) {
            if (field.dataType() instanceof ArrayType) {
                object.putArray(field.name());
            } else if (field.dataType() instanceof StructType parts) {
                object.set(field.name(), object(parts));
            } else {
                object.put(field.name(), "");
            }
        }
        return object;
    }
}
