package org.waggle.driver.table;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.internal.SQLConf;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.MapType;
import org.apache.spark.sql.types.StringType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.waggle.common.failure.RunException;

/** Resolves the columns of a table as its session does: case-insensitively, unless that is turned off. */
record TableColumns(StructType schema, SQLConf conf) {
    static TableColumns of(Dataset<Row> table) {
        return new TableColumns(
                table.schema(), table.sparkSession().sessionState().conf());
    }

    /**
     * A value in a row.
     *
     * @param field the column that holds it
     * @param below its path inside the column, such as {@code .text}; empty for the column itself
     */
    record Resolved(StructField field, String below) {
        String path() {
            return field.name() + below;
        }
    }

    /** Finds a column, or the column that a dotted name starts with. */
    Optional<Resolved> find(String name) {
        int dot = name.indexOf('.');
        return field(name)
                .map(field -> new Resolved(field, ""))
                .or(() -> dot < 0
                        ? Optional.empty()
                        : field(name.substring(0, dot)).map(field -> new Resolved(field, name.substring(dot))));
    }

    /**
     * Resolves a column of texts or conversations.
     *
     * @throws RunException if it is missing, ambiguous or of another type
     */
    Resolved input(String name) {
        Resolved found = find(name)
                .orElseThrow(() -> RunException.input(
                        "Unknown column: %s (the table has %s)", name, String.join(", ", schema.fieldNames())));
        DataType type = found.field().dataType();
        if (!found.below().isEmpty() && type instanceof StructType struct) {
            return new Resolved(
                    found.field(),
                    "."
                            + new TableColumns(struct, conf)
                                    .input(found.below().substring(1))
                                    .path());
        }
        boolean isMessages = type instanceof ArrayType list
                && (list.elementType() instanceof StructType || list.elementType() instanceof MapType);
        if (found.below().isEmpty() && !isMessages && !(type instanceof StringType)) {
            throw RunException.input(
                    "Invalid column: %s is %s (must be text or a list of messages)", name, type.simpleString());
        }
        return found;
    }

    /**
     * Returns the schema with a result and its reason appended.
     *
     * @throws RunException if one of the two names is taken
     */
    StructType withOutput(String name, DataType type) {
        return with(name, type)
                .with(name + TableModel.REASON, DataTypes.StringType)
                .schema();
    }

    /** As {@link #withOutput} for an answer, followed by the transcript of its episode. */
    StructType withEpisode(String name, DataType transcript) {
        return new TableColumns(withOutput(name, DataTypes.StringType), conf)
                .with(name + TableModel.EPISODE, transcript)
                .schema();
    }

    private TableColumns with(String name, DataType type) {
        if (field(name).isPresent()) {
            throw RunException.input("Invalid column: %s (the table has one already; name another)", name);
        }
        return new TableColumns(schema.add(name, type, true), conf);
    }

    private Optional<StructField> field(String name) {
        List<StructField> fields = Stream.of(schema.fields())
                .filter(field -> (Boolean) conf.resolver().apply(field.name(), name))
                .toList();
        if (fields.size() > 1) {
            throw RunException.input(
                    "Invalid column: %s (the table has %d of that name; rename one)", name, fields.size());
        }
        return fields.stream().findFirst();
    }
}
