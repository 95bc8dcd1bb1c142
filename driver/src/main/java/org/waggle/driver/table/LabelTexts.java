package org.waggle.driver.table;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.Optional;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.types.StructType;
import org.waggle.driver.dataset.label.LabelType;
import org.waggle.driver.dataset.reader.RowDecoder;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.schema.ColumnPath;
import org.waggle.driver.dataset.schema.RowValues;
import org.waggle.driver.dataset.source.ClassLabels;
import org.waggle.driver.dataset.validation.NamedClasses;

/** Replaces the labels in a column with the texts that a model has learned to write for them. */
record LabelTexts(RowDecoder decoder, String column, LabelType type) implements RowDecoder.Wrapper {
    static RowDecoder of(RowDecoder decoder, StructType table, String column, LabelType type) {
        return new LabelTexts(new NamedClasses(decoder, ClassLabels.of(table).ofColumn(column)), column, type);
    }

    @Override
    public JsonNode decode(Row row) throws BadRow {
        JsonNode values = decoder.decode(row);
        Optional<JsonNode> label = RowValues.optional(values, column);
        if (label.isPresent()) {
            ColumnPath.replace(values, column, new TextNode(type.text(label.get(), column)));
        }
        return values;
    }
}
