package org.waggle.driver.dataset.reader;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.Serializable;
import java.util.Optional;
import org.apache.spark.sql.Row;
import org.waggle.common.data.Problem;
import org.waggle.driver.dataset.format.Fingerprint;
import org.waggle.driver.dataset.schema.BadRow;

/** Converts a Spark row from any data source to JSON. */
public interface RowDecoder extends Serializable {
    /** Returns the row as a JSON object that maps column names to strings, numbers, booleans or nested values. */
    JsonNode decode(Row row) throws BadRow;

    /** Decodes a row; empty if it is invalid. {@code task.invalid} decides about it when the snapshot is written. */
    default Optional<JsonNode> tryDecode(Row row) {
        try {
            return Optional.of(decode(row));
        } catch (BadRow e) {
            return Optional.empty();
        }
    }

    /** Returns whether the row holds no data, as with an empty line. */
    default boolean isBlank(Row row) {
        return false;
    }

    /** Whether tool call arguments are stored as a struct, whose fields all rows share. */
    default boolean hasStructArguments() {
        return false;
    }

    /**
     * Returns a JSON object with the row's unsimplified {@code values} and their Spark {@code schema}. The object is
     * empty if this decoder does not keep exact types.
     */
    default ObjectNode typed(Row row) {
        return JsonNodeFactory.instance.objectNode();
    }

    /** Whether a row is valid with an empty prompt. */
    default boolean allowsEmptyPrompts() {
        return false;
    }

    /** Returns the problem with any details added that are specific to the data source, such as the row's file name. */
    default Problem problem(JsonNode row, Problem problem) {
        return problem;
    }

    /**
     * Returns the fingerprint that decides a problem's split and its position in the snapshot; by default, the
     * fingerprint of its text.
     */
    default Fingerprint question(Problem problem, Fingerprint ofText) {
        return ofText;
    }

    /** A decoder that adds to what another one reads. */
    interface Wrapper extends RowDecoder {
        /** Returns the decoder that reads the columns. */
        RowDecoder decoder();

        @Override
        default boolean isBlank(Row row) {
            return decoder().isBlank(row);
        }

        @Override
        default boolean hasStructArguments() {
            return decoder().hasStructArguments();
        }

        @Override
        default ObjectNode typed(Row row) {
            return decoder().typed(row);
        }
    }
}
