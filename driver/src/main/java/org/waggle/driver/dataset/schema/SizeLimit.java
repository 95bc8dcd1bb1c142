package org.waggle.driver.dataset.schema;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.StreamReadConstraints;

/** Limits the size of a row, which is copied several times before it is tokenized. */
public final class SizeLimit {
    /** The maximum bytes of text in a row of a file, or in a value of a table. */
    public static final int TEXT_BYTES = 20_000_000;

    /** The factor by which binary data, such as an image, may exceed the limit for text. */
    public static final int BINARY_FACTOR = 4;

    /** The phrase for an oversized row or value in error messages. */
    public static final String EXCEEDED = "larger than the limit of %d MB".formatted(TEXT_BYTES / 1_000_000);

    private SizeLimit() {}

    /** Returns a factory whose parsers accept the largest binary value in Base64, which Jackson's default does not. */
    public static JsonFactory jsonFactory() {
        return JsonFactory.builder()
                .streamReadConstraints(StreamReadConstraints.builder()
                        .maxStringLength(2 * BINARY_FACTOR * TEXT_BYTES)
                        .build())
                .build();
    }
}
