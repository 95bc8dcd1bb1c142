package org.waggle.executor.engine;

import java.util.Collection;
import java.util.Optional;
import org.waggle.common.spi.DecodingSession;

/**
 * The further slots of a session whose sequences share a pool of pages. {@link DecodingSession#slots} counts only those
 * that fit at their full length, so a sampler need not know of this. One that uses more must release them, and step
 * only those that are ready.
 */
public interface Paging {

    /** A session that may have pages. */
    interface Source {
        /** Returns the session's paging, if it has pages. */
        Optional<Paging> paging();
    }

    /** Returns a session's paging, if it has pages. */
    static Optional<Paging> of(DecodingSession session) {
        return session instanceof Source source ? source.paging() : Optional.empty();
    }

    /** Returns the number of slots, including the further ones. */
    int allSlots();

    /** Returns whether this many new sequences, with these distinct prompts, leave the others enough room to grow. */
    boolean admits(int sequences, Collection<int[]> prompts);

    /**
     * Makes room for the next step or peek of as many of these slots as possible, the oldest sequences first, and
     * returns them in the given order. At least one is ready. The others lose no token by waiting.
     */
    int[] ready(int[] slots);

    /** Frees the pages of a slot, which is then empty. */
    void release(int slot);
}
