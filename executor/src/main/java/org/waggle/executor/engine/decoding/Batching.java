package org.waggle.executor.engine.decoding;

import org.waggle.executor.engine.Padding;

/** How a session shapes its batches, so that a sequence's rounding does not depend on the other sequences. */
public enum Batching {
    /** libtorch's operators round by the shape of a batch, which is therefore padded; see {@link Padding}. */
    PADDED,
    /** The CPU kernels give a row the same bits in any batch, so nothing is padded and no batch is split. */
    EXACT;

    /** Returns the rows that a step computes for this many slots. */
    int rows(int slots) {
        return this == PADDED ? Padding.rows(slots) : slots;
    }

    /** Returns the tokens that an append computes for this many. */
    int tokens(int tokens) {
        return this == PADDED ? Padding.prompt(tokens) : tokens;
    }
}
