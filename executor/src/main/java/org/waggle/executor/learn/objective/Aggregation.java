package org.waggle.executor.learn.objective;

import org.waggle.common.data.BatchTotals;
import org.waggle.common.spi.TokenArrays;

/**
 * How token losses are reduced to an update's loss. N is the update's number of sequences across all lanes, T_i the
 * number of trained tokens in sequence i, and L the sampler's maximum completion length.
 */
public enum Aggregation {
    /**
     * Σ_i Σ_t loss / Σ_i T_i: every token counts the same. DAPO (arXiv:2503.14476, section 3.3). Where groups are split
     * between updates, the divisor is its mean over them, as in TRL.
     */
    TOKEN_MEAN,
    /** Σ_i (Σ_t loss / T_i) / N: every sequence counts the same. GRPO (arXiv:2402.03300, section 4.1.1). */
    SEQUENCE_MEAN,
    /** Σ_i Σ_t loss / (N L): no length is favoured. Dr. GRPO (arXiv:2503.20783, section 3.2). */
    FIXED_LENGTH_MEAN,
    /** As the token mean, but always over the update's own tokens, as TRL's {@code bnpo}. */
    UPDATE_TOKEN_MEAN;

    /** Returns the weight of each token loss in this sequence. */
    public double tokenWeight(TokenArrays sequence, BatchTotals totals) {
        return switch (this) {
            case TOKEN_MEAN -> 1.0 / totals.meanTokens();
            case UPDATE_TOKEN_MEAN -> 1.0 / totals.tokens();
            case SEQUENCE_MEAN -> 1.0 / sequence.trainedTokens() / totals.sequences();
            case FIXED_LENGTH_MEAN -> 1.0 / totals.sequences() / totals.maxTokens();
        };
    }
}
