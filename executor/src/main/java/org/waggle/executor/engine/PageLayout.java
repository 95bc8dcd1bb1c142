package org.waggle.executor.engine;

/**
 * How the layers with one sliding window keep their keys in pages.
 *
 * @param window the keys that a query sees; 0 for all
 * @param pageTokens the size of a page, a power of two
 */
public record PageLayout(int window, int pageTokens) {
    private static final int SMALLEST = 32;

    /** Joining the results of pages of this size adds about a tenth to the bytes that attention reads. */
    private static final int USUAL = 512;

    /** The most pages of a sequence. Beyond that, they get larger. */
    private static final int MAX_PAGES = 64;

    /** Returns the layout for sequences of at most {@code tokens}. Short ones get small pages, which waste less. */
    public static PageLayout of(int window, int tokens) {
        int visible = window == 0 ? tokens : Math.min(window, tokens);
        int preferred = Math.max(SMALLEST, Math.min(USUAL, Integer.highestOneBit(visible) / 4));
        return new PageLayout(
                window, Math.max(preferred, Integer.highestOneBit(Math.max(1, visible - 1)) / (MAX_PAGES / 2)));
    }

    /** Returns the number of pages that this many tokens fill or begin. */
    public int pages(int tokens) {
        return (int) ((tokens + pageTokens - 1L) / pageTokens);
    }

    /** Returns the index of the first page of a sequence that a query at a position reads. */
    public int firstVisible(int position) {
        return window == 0 ? 0 : Math.max(0, position - window + 1) / pageTokens;
    }

    /** Returns the most pages that one query of a sequence of this length reads. */
    public int visiblePages(int tokens) {
        return window == 0 ? pages(tokens) : Math.min(pages(tokens), pages(window) + 1);
    }

    /**
     * Returns the most pages that sequences of this length hold at once. A window moves only after a pass has appended
     * its tokens.
     */
    public long peakPages(int sequences, int tokens) {
        return Math.min(
                (long) sequences * pages(tokens),
                sequences * (visiblePages(tokens) + 1L) + pages(PrefillLimits.CHUNK_TOKENS));
    }
}
