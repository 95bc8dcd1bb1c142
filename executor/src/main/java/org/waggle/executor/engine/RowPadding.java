package org.waggle.executor.engine;

/**
 * How padded rows count against a micro-batch's limit. Prompts are padded to the longest prompt, and completions to the
 * longest completion.
 *
 * @param weight tokens that one padded token counts as, in [0, 1]
 * @param stateTokens padded tokens that are added to each row for its recurrent state
 */
public record RowPadding(double weight, int stateTokens) {
    /**
     * Does not count padding. Used on CPUs, where different micro-batch boundaries would change the rounding of
     * existing recipes.
     */
    public static final RowPadding IGNORED = new RowPadding(0, 0);

    /**
     * Counts a padded token as 1/32 of a token. Blockwise attention pads no activations, so padding only lengthens an
     * index.
     */
    public static final RowPadding INDEX_ONLY = new RowPadding(1.0 / 32, 0);
}
