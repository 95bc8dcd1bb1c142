package org.waggle.driver.dataset.reader;

import static org.apache.spark.sql.functions.lit;
import static org.apache.spark.sql.functions.struct;
import static org.apache.spark.sql.functions.substring;
import static org.apache.spark.sql.functions.to_json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.BinaryType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.MapType;
import org.apache.spark.sql.types.NumericType;
import org.apache.spark.sql.types.StringType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.waggle.common.storage.CellJson;

/**
 * The starts of a table's values that training does not decode, so that they can be reported. Unlike a decoded value, a
 * preview cannot make its row invalid.
 */
public final class ColumnPreview {
    /** The name of the Spark column that {@link #column} builds. */
    public static final String NAME = "waggle_preview";

    private static final int CHARACTERS = 8000;

    private static final Set<String> SCALARS = Set.of("boolean", "date", "timestamp", "timestamp_ntz", "void");

    private ColumnPreview() {}

    /** Returns a Spark column with the previews of the fields; empty if none has one. Binary data are not loaded. */
    public static Optional<Column> column(Collection<StructField> fields) {
        Column[] previews = fields.stream()
                .flatMap(field -> preview(field).map(text -> text.as(field.name())).stream())
                .toArray(Column[]::new);
        return previews.length == 0
                ? Optional.empty()
                : Optional.of(to_json(struct(previews)).as(NAME));
    }

    private static Optional<Column> preview(StructField field) {
        if (leaves(field.dataType()).anyMatch(BinaryType.class::isInstance)) {
            return Optional.of(lit("some binary data"));
        }
        return leaves(field.dataType()).allMatch(ColumnPreview::isPrintable)
                ? Optional.of(substring(ColumnText.text(field), 1, CHARACTERS))
                : Optional.empty();
    }

    private static boolean isPrintable(DataType type) {
        return type instanceof StringType
                || type instanceof NumericType
                || ColumnText.isVariant(type)
                || SCALARS.contains(type.typeName());
    }

    private static Stream<DataType> leaves(DataType type) {
        if (type instanceof StructType struct) {
            return Stream.of(struct.fields()).flatMap(field -> leaves(field.dataType()));
        }
        if (type instanceof MapType map) {
            // The keys of JSON are scalars, so any other key makes the map unprintable.
            return Stream.concat(Stream.of(map.keyType()), leaves(map.valueType()));
        }
        return type instanceof ArrayType list ? leaves(list.elementType()) : Stream.of(type);
    }

    /** Returns a row's previews as an object of texts, like the cells of a CSV file; a missing node if it has none. */
    public static JsonNode of(Row row) {
        return row.schema().getFieldIndex(NAME).isDefined()
                ? CellJson.parsed(new TextNode(row.getAs(NAME)))
                : MissingNode.getInstance();
    }
}
