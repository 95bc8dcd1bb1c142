package org.waggle.driver.dataset.reader;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.io.JsonEOFException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.waggle.common.storage.TextFiles;
import org.waggle.driver.dataset.schema.RowValues;

/** Reads objects from a JSON array, or from a sequence of objects that may each span several lines. */
final class JsonObjectReader implements DataRecord.Reader {
    private static final ObjectReader ONE =
            LineDecoder.JSON.reader().without(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

    private final DataText text;
    private final JsonParser parser;
    private boolean isInList;

    JsonObjectReader(DataText text) throws IOException {
        this.text = text;
        this.parser = LineDecoder.JSON.createParser(text);
    }

    @Override
    public @Nullable DataRecord next() throws IOException {
        try {
            JsonToken token = parser.nextToken();
            while (token == (isInList ? JsonToken.END_ARRAY : JsonToken.START_ARRAY)) {
                isInList = !isInList;
                token = parser.nextToken();
            }
            if (token == null) {
                return null;
            }
            long line = parser.currentTokenLocation().getLineNr();
            JsonNode value = ONE.readTree(parser);
            text.recordEnds();
            return record(value, line);
        } catch (DataText.OversizedException e) {
            throw e.at(parser.currentTokenLocation().getLineNr());
        } catch (JsonEOFException e) {
            throw new IOException(
                    "it ends in line %d, within a list or an object (is the file truncated?)"
                            .formatted(e.getLocation().getLineNr()),
                    e);
        } catch (JsonProcessingException e) {
            throw new IOException(
                    "line %d cannot be read as JSON (%s)"
                            .formatted(e.getLocation().getLineNr(), LineDecoder.errorMessage(e)),
                    e);
        }
    }

    private static DataRecord record(JsonNode value, long line) throws IOException {
        if (!value.isObject()) {
            return DataRecord.wrong(line, "it is not a JSON object but " + RowValues.kind(value));
        }
        return TextFiles.isDecoded(value.toString())
                ? DataRecord.of(LineDecoder.JSON.writeValueAsBytes(value), line)
                : DataRecord.wrong(line, DataRecord.UNDECODABLE);
    }

    @Override
    public void close() throws IOException {
        parser.close();
    }
}
