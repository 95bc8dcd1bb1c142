package org.waggle.common.data;

import java.io.Serializable;

/**
 * The totals of one update's batch over all lanes, used to normalize the loss. They are known before the gradient pass,
 * so the lanes' gradients need no rescaling.
 *
 * @param items number of training items
 * @param sequences number of sequences
 * @param tokens number of tokens that count in the loss
 * @param maxTokens maximum completion length, the constant normalizer of Dr. GRPO
 * @param meanTokens where groups are split between updates, the mean of {@code tokens} over those updates, so that a
 *     token has the same weight in each; otherwise {@code tokens}
 */
public record BatchTotals(long items, long sequences, long tokens, int maxTokens, double meanTokens)
        implements Serializable {
    /** Creates the totals of an update that shares no group with another. */
    public BatchTotals(long items, long sequences, long tokens, int maxTokens) {
        this(items, sequences, tokens, maxTokens, (double) tokens);
    }
}
