package org.waggle.executor.engine;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.function.LongPredicate;
import org.waggle.common.architecture.Attention;

/**
 * The size of a session's KV cache on a GPU. Without pages, a limit lowers the number of slots. With pages, all slots
 * share it. A plan for pages also holds for a GPU that turns out to need rows.
 *
 * @param tokens the longest prompt plus completion
 * @param limit the most bytes of keys and values, or {@link #NO_LIMIT}; four sequences of full length always fit
 */
public record KvCache(DecodingMemory memory, boolean isPaged, int slots, int tokens, long limit) {
    /** The limit of a cache that has room for every slot at its full length. */
    public static final long NO_LIMIT = 0;

    /** The unit in which limits are set and chosen. */
    public static final long MIB = 1 << 20;

    private static final int MIN_TOKENS_PER_SLOT = 1024;

    /** The length limit over the length of a short sequence. */
    private static final int LENGTH_RATIO = 8;

    /** Returns the bytes of the keys, values and recurrent state. Pages come with a row for the latest prompt. */
    public long bytes() {
        return keyBytes() + (isPaged ? Padding.rows(slots) + 1L : Padding.rows(wholeSlots())) * memory.bytesPerSlot();
    }

    /** Returns the bytes of the keys and values. */
    public long keyBytes() {
        return limit == NO_LIMIT ? fullBytes(slots) : Math.max(fullBytes(1), Math.min(limit, fullBytes(slots)));
    }

    /** Returns how many slots fit at their full length. */
    public int wholeSlots() {
        return (int) largest(slots, count -> fullBytes((int) count) <= keyBytes());
    }

    /**
     * Returns the least limit, in MiB, at which these slots are worth having: that for a short sequence in each.
     *
     * @param whole the slots that must fit at their full length
     */
    public int leanMib(int whole) {
        long lean = memory.bytesPerToken() * slots * Math.max(MIN_TOKENS_PER_SLOT, tokens / LENGTH_RATIO);
        return mebibytes(isPaged ? Math.min(fullBytes(slots), Math.max(fullBytes(whole), lean)) : fullBytes(slots));
    }

    /** Returns the least limit, in MiB, that is as good as none. */
    public int fullMib() {
        return mebibytes(fullBytes(slots));
    }

    /** Returns the largest limit from {@code lean} on that fits, in MiB, or 0 if that is as good as none. */
    public static int fittingMib(int lean, int full, IntPredicate fits) {
        int most = lean + (int) largest(full - lean, more -> fits.test(lean + (int) more));
        return most == full ? 0 : most;
    }

    /**
     * Returns the pages that each layer has for sequences, by their layout. Layers get equally many tokens, if they can
     * use them.
     */
    public Map<PageLayout, Integer> pages() {
        long each = largest(slots * slotTokens(), count -> pagedBytes(count) <= keyBytes());
        Map<PageLayout, Integer> pages = new LinkedHashMap<>();
        layouts().forEach(layout -> pages.put(layout, Math.toIntExact(pages(layout, each))));
        return pages;
    }

    /** Returns the layout of each layer that stores keys. */
    public List<PageLayout> layouts() {
        return memory.staticLayers().stream().map(this::layout).toList();
    }

    private PageLayout layout(Attention layer) {
        return PageLayout.of(layer.window(), tokens);
    }

    private long pages(PageLayout layout, long layerTokens) {
        return Math.min(layout.peakPages(slots, tokens), layerTokens / layout.pageTokens());
    }

    private long pagedBytes(long layerTokens) {
        long widths = 0;
        long keys = 0;
        for (Attention layer : memory.staticLayers()) {
            widths += layer.keyWidth();
            keys += (pages(layout(layer), layerTokens) + 1) * layout(layer).pageTokens() * layer.keyWidth();
        }
        return keys * (memory.bytesPerToken() / widths);
    }

    /** One more page takes what idle rows write. */
    private long fullBytes(int count) {
        return memory.bytesPerToken()
                * (Padding.rows(count) * slotTokens()
                        + (isPaged ? PageLayout.of(0, tokens).pageTokens() : 0));
    }

    /** Returns the tokens that a slot of full length takes. */
    long slotTokens() {
        PageLayout layout = PageLayout.of(0, tokens);
        return Math.max(Padding.cache(tokens + 1), isPaged ? (long) layout.pages(tokens) * layout.pageTokens() : 0);
    }

    private static int mebibytes(long bytes) {
        return Math.toIntExact((bytes + MIB - 1) / MIB);
    }

    /** Returns the largest number up to {@code max} that fits, or 0. */
    private static long largest(long max, LongPredicate fits) {
        long low = 0;
        long high = max;
        while (low < high) {
            long middle = high - (high - low) / 2;
            if (fits.test(middle)) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }
}
