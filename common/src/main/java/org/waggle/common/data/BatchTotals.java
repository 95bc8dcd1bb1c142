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
 */
public record BatchTotals(long items, long sequences, long tokens, int maxTokens) implements Serializable {}
