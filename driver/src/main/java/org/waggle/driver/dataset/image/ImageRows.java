package org.waggle.driver.dataset.image;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Map;
import java.util.TreeMap;
import org.apache.spark.sql.Row;
import org.jspecify.annotations.Nullable;
import org.waggle.driver.dataset.reader.RowColumns;
import org.waggle.driver.dataset.reader.RowDecoder;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.source.MediaReferences;

/**
 * Reads rows for a vision-language model. Each image is replaced by a short reference, so that the code for text can
 * compare, copy and report the row; {@link RowImages} has the files. A row without images stays as it is.
 *
 * @param decoder reads the columns
 * @param columns the column of each role
 * @param references reads the files; null to leave a placeholder for each, if nothing will look at them
 */
public record ImageRows(
        RowDecoder decoder,
        Map<String, String> columns,
        @Nullable MediaReferences references) implements RowDecoder.Wrapper {
    public ImageRows {
        columns = new TreeMap<>(columns);
    }

    @Override
    public JsonNode decode(Row row) throws BadRow {
        String file = row.schema().getFieldIndex(RowColumns.FILE).isDefined() ? row.getAs(RowColumns.FILE) : "";
        return new ImageExtraction((ObjectNode) decoder.decode(row), references, file).of(columns);
    }
}
