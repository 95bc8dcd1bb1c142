package org.waggle.driver.dataset.source;

import java.io.Closeable;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * What a file has for one row.
 *
 * @param text the bytes of a line, or columns by name as JSON; empty if something is wrong
 * @param line number of the line it begins in, from 1; 0 if nobody has counted
 * @param wrong what is wrong with it; empty if nothing is
 */
record DataRecord(byte[] text, long line, String wrong) {
    private static final byte[] NOTHING = new byte[0];

    static DataRecord of(byte[] text, long line) {
        return new DataRecord(text, line, "");
    }

    static DataRecord wrong(long line, String wrong) {
        return new DataRecord(NOTHING, line, wrong);
    }

    /** Reads the records of a file, one after the other. */
    interface Reader extends Closeable {
        /** The next one; null after the last. */
        @Nullable
        DataRecord next() throws IOException;
    }
}
