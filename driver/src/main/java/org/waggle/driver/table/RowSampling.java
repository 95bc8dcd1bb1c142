package org.waggle.driver.table;

import java.io.Serializable;
import org.waggle.common.failure.Check;
import org.waggle.executor.rollout.LimitKind;

/**
 * The number of completions per row, and the values that seed them in addition to the row's prompt.
 *
 * @param seedColumn a column whose value is part of a row's seed; empty for none
 * @param samples number of completions per input row; each becomes one output row
 * @param isNumbered whether the output has a column with each completion's index
 * @param limit whether {@code max-tokens} yields to a long prompt
 */
public record RowSampling(long seed, String seedColumn, int samples, boolean isNumbered, LimitKind limit)
        implements Serializable {
    /** Maximum completions per row. More are rejected, because a task holds all of a row's completions at once. */
    private static final int MAX_SAMPLES = 16_384;

    public RowSampling {
        Check.that(samples >= 1 && samples <= MAX_SAMPLES, "n", samples, "must be from 1 to " + MAX_SAMPLES);
    }

    /** Settings whose limit is stated. */
    public RowSampling(long seed, String seedColumn, int samples, boolean isNumbered) {
        this(seed, seedColumn, samples, isNumbered, LimitKind.STATED);
    }

    /** Returns the settings for one completion per row, without a seed column. */
    public static RowSampling one(long seed) {
        return new RowSampling(seed, "", 1, false);
    }

    RowSampling seededBy(String column) {
        return new RowSampling(seed, column, samples, isNumbered, limit);
    }

    /** Returns a copy whose limit is only a default. */
    public RowSampling withDefaultLimit() {
        return with(LimitKind.DEFAULT);
    }

    /** Returns a copy with another kind of limit. */
    public RowSampling with(LimitKind kind) {
        return new RowSampling(seed, seedColumn, samples, isNumbered, kind);
    }
}
