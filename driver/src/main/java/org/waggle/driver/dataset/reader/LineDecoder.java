package org.waggle.driver.dataset.reader;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import org.apache.spark.sql.Row;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.schema.RowValues;
import org.waggle.driver.dataset.schema.SizeLimit;
import org.waggle.executor.prompt.task.DataFormat;

/**
 * Decodes lines strictly: invalid UTF-8 is rejected, not replaced.
 *
 * @param format the file format; a plain text line becomes one column, and all other formats arrive as JSON
 */
public record LineDecoder(DataFormat format) implements RowDecoder {
    /** Column of a text file. */
    public static final String TEXT = "text";

    /** Preserves the digits of numbers, and writes only ASCII so that lone surrogates survive a round trip. */
    public static final ObjectMapper JSON = JsonMapper.builder(SizeLimit.jsonFactory())
            .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .enable(DeserializationFeature.USE_BIG_INTEGER_FOR_INTS)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .enable(JsonWriteFeature.ESCAPE_NON_ASCII)
            .build();

    /** Returns a row's columns; a missing node if it is invalid, which the validation of rows reports. */
    public static JsonNode parsedOrMissing(byte[] row) {
        try {
            return JSON.readTree(row);
        } catch (IOException e) {
            return JSON.missingNode();
        }
    }

    @Override
    public JsonNode decode(Row row) throws BadRow {
        String wrong = row.getAs(RowColumns.WRONG);
        if (!wrong.isEmpty()) {
            throw new BadRow("%s", wrong);
        }
        byte[] line = row.getAs(RowColumns.LINE);
        try {
            // The lines of a file that is read in parts arrive undecoded.
            String text = UTF_8.newDecoder().decode(ByteBuffer.wrap(line)).toString();
            // Files that were joined have a byte-order mark at the start of each.
            return format == DataFormat.TEXT
                    ? JSON.createObjectNode().put(TEXT, text)
                    : object(text.startsWith("\uFEFF") ? text.substring(1) : text);
        } catch (CharacterCodingException e) {
            throw new BadRow(DataRecord.UNDECODABLE);
        }
    }

    @Override
    public boolean isBlank(Row row) {
        String wrong = row.getAs(RowColumns.WRONG);
        if (!wrong.isEmpty()) {
            return false;
        }
        byte[] line = row.getAs(RowColumns.LINE);
        for (byte letter : line) {
            if (letter < 0 || letter > ' ') {
                return false;
            }
        }
        return true;
    }

    private static JsonNode object(String line) throws BadRow {
        JsonNode node;
        try {
            node = JSON.readTree(line);
        } catch (MismatchedInputException e) {
            throw new BadRow("it has more than one JSON value (must be one object a line)");
        } catch (JsonProcessingException e) {
            if (line.stripTrailing().endsWith("},")) {
                throw new BadRow("it ends in a comma (must be JSON alone, or a list of objects in brackets)");
            }
            throw new BadRow("it cannot be read as JSON (%s)", errorMessage(e));
        }
        if (!node.isObject()) {
            throw new BadRow("it is not a JSON object but %s", RowValues.kind(node));
        }
        return node;
    }

    /** Returns Jackson's error message without the source location. */
    public static String errorMessage(JsonProcessingException e) {
        String text = e.getOriginalMessage().lines().findFirst().orElse("");
        int source = text.indexOf(" (start marker at [Source");
        return source < 0 ? text : text.substring(0, source) + ")";
    }
}
