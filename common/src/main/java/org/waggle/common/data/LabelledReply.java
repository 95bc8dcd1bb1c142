package org.waggle.common.data;

/**
 * A completion with correctness labels.
 *
 * @param text the completion
 * @param labels correctness in [0, 1], of the whole completion, [1], or of each step, [steps]
 */
public record LabelledReply(String text, double[] labels) {}
