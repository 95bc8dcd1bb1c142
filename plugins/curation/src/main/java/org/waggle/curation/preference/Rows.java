package org.waggle.curation.preference;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.UncheckedIOException;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.types.StructType;

/** The rows that pass between the stages of a curation. */
final class Rows {
    /** The dataset's row as a JSON object. */
    static final String COLUMNS = "columns";

    /** Column with the exact types of the row's values as a JSON object, for Python rewards. */
    static final String TYPED = "typed";

    /** Why the row is invalid or has no score; otherwise null. */
    static final String FAILURE = "failure";

    /** The column of a pair's {@link Evidence}; null if the pair is invalid, held out, reserved or has no score. */
    static final String EVIDENCE = "evidence";

    /** Column that is true if the row is a valid pair. */
    static final String VALID = "valid";

    /** The probability of a held-out pair's label, which no reward has seen; null for other rows. */
    static final String HELD_OUT = "held_out";

    /** Column that is true if a valid pair asks a question of the separate held-out or test data. */
    static final String RESERVED = "reserved";

    static final StructType READ = new StructType()
            .add(COLUMNS, "STRING")
            .add(TYPED, "STRING")
            .add(FAILURE, "STRING")
            .add(RESERVED, "BOOLEAN");

    static final StructType SCORED = new StructType()
            .add(COLUMNS, "STRING")
            .add(VALID, "BOOLEAN")
            .add(FAILURE, "STRING")
            .add(EVIDENCE, Evidence.SCHEMA)
            .add(HELD_OUT, "DOUBLE");

    /** A JSON mapper that preserves all digits of numbers, including trailing zeros. */
    private static final ObjectMapper JSON = JsonMapper.builder()
            .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .build();

    private Rows() {}

    /** Returns whether a row in the schema {@link #READ} is a valid pair. */
    static boolean isValid(Row read) {
        return read.getAs(FAILURE) == null;
    }

    static ObjectNode parse(String json) {
        try {
            return (ObjectNode) JSON.readTree(json);
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
    }
}
