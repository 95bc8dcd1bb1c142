package org.waggle.driver.table;

import java.io.Serializable;
import org.waggle.common.failure.Check;

/**
 * How many completions each row gets, and what seeds them besides the row's prompt.
 *
 * @param seedColumn a column whose value is part of a row's seed; empty for none
 * @param samples completions of each row, each in a row of its own
 * @param isNumbered whether a column has the index of each
 */
public record RowSampling(long seed, String seedColumn, int samples, boolean isNumbered) implements Serializable {
    /** A task holds all completions of a row at once. */
    private static final int MAX_SAMPLES = 16_384;

    /** Validates the number of samples. */
    public RowSampling {
        Check.that(samples >= 1 && samples <= MAX_SAMPLES, "n", samples, "must be from 1 to " + MAX_SAMPLES);
    }

    /** Returns one completion for each row, seeded by its prompt alone. */
    public static RowSampling one(long seed) {
        return new RowSampling(seed, "", 1, false);
    }
}
