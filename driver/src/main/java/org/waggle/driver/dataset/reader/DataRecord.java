package org.waggle.driver.dataset.reader;

import java.io.Closeable;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.waggle.common.storage.TextFiles;
import org.waggle.driver.dataset.schema.SizeLimit;

/**
 * One undecoded row of a data file.
 *
 * @param text the line's bytes, or the columns as a JSON object; empty if the record is invalid
 * @param line the one-based line number where the record starts; 0 if unknown
 * @param wrong why the record is invalid; empty if it is valid
 */
public record DataRecord(byte[] text, long line, String wrong) {
    static final String UNDECODABLE = "it " + TextFiles.NOT_UTF8;
    static final String OVERSIZED = "it is " + SizeLimit.EXCEEDED;

    private static final byte[] NOTHING = new byte[0];

    static DataRecord of(byte[] text, long line) {
        return new DataRecord(text, line, "");
    }

    static DataRecord wrong(long line, String wrong) {
        return new DataRecord(NOTHING, line, wrong);
    }

    /** Returns the record of a line, which is invalid if it is above the {@link SizeLimit}. */
    static DataRecord ofLine(byte[] text, long line) {
        return text.length > SizeLimit.TEXT_BYTES ? wrong(line, OVERSIZED) : of(text, line);
    }

    /** Says where and why the record is invalid. */
    String fault() {
        return "line %d: %s".formatted(line, wrong);
    }

    /** Reads the records of a file, one after the other. */
    public interface Reader extends Closeable {
        /** Returns the next record, or null at the end. */
        @Nullable
        DataRecord next() throws IOException;
    }
}
