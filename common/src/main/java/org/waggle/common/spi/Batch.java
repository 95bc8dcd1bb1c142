package org.waggle.common.spi;

import java.io.Serializable;
import java.util.List;
import org.waggle.common.data.GroupSummary;
import org.waggle.common.data.Moments;
import org.waggle.common.data.ScoredGroup;

/** The driver's view of one node's rollouts in a step. */
public interface Batch {
    /** Returns all groups, selected or not, ordered by id. */
    List<GroupSummary> groups();

    /**
     * Returns a linearly interpolated quantile of the sampling policy's entropy over all unmasked tokens. Takes two
     * passes over the rollouts on the executors.
     *
     * @param share the quantile level, in [0, 1]
     * @return NaN if all tokens are masked
     */
    double entropyQuantile(double share);

    /** A per-token quantity, evaluated on executors. Quantiles require non-negative values. */
    @FunctionalInterface
    interface TokenValues extends Serializable {
        /** Returns the values for a group, [completions][tokens]. */
        float[][] of(ScoredGroup group);
    }

    /** Returns a quantity's mean and spread over all unmasked tokens. Takes one pass over the rollouts. */
    default Moments tokenMoments(TokenValues values) {
        throw new IllegalStateException("Cannot compute token statistics: this batch has no token data");
    }

    /**
     * Returns a linearly interpolated quantile over the tokens that the step trains on. Takes two passes over the
     * rollouts, like {@link #entropyQuantile}.
     *
     * @param share the quantile level, in [0, 1]
     * @return NaN if no token is trained on
     */
    default double trainedQuantile(double share, TokenValues values) {
        throw new IllegalStateException("Cannot compute a quantile of the trained tokens: this batch has no selection");
    }
}
