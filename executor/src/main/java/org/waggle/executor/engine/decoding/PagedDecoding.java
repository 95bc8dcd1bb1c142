package org.waggle.executor.engine.decoding;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.waggle.common.data.SamplingSettings;
import org.waggle.executor.engine.DecodingSpec;
import org.waggle.executor.engine.EmbeddedImage;
import org.waggle.executor.engine.KvCache;
import org.waggle.executor.engine.Padding;
import org.waggle.executor.engine.PageLayout;
import org.waggle.executor.engine.Paging;
import org.waggle.executor.engine.Policy.ShownImages;

/**
 * A session whose slots share pages, scheduled as in vLLM (arXiv:2309.06180, section 4.5). When a sequence finds no
 * page, the newest one is evicted. It keeps its slot and its tokens, and is computed again once there is room. The
 * schedule depends only on the calls and the cache's size, so a retried task repeats it. Not thread-safe.
 */
final class PagedDecoding extends CachedDecoding implements Paging, Paging.Source {
    private final GeneratingPolicy policy;
    private final SlotTable table;
    private final PagedCache cache;
    private final int allSlots;
    private final int wholeSlots;

    /** A hidden slot with the latest prompt, from which the rest of its group starts without a prefill. */
    private final int latest;

    /** The occupied slots, the oldest first. */
    private final Map<Integer, SlotHistory> histories = new LinkedHashMap<>();

    private int[] latestPrompt = {};

    private PagedDecoding(GeneratingPolicy policy, DecodingSpec spec, KvCache size, SlotTable table, PagedCache cache) {
        super(policy, spec, table, cache);
        this.policy = policy;
        this.table = table;
        this.cache = cache;
        this.allSlots = size.slots();
        this.wholeSlots = size.wholeSlots();
        this.latest = table.rows() - 1;
    }

    static PagedDecoding of(GeneratingPolicy policy, DecodingSpec spec, KvCache size) {
        SlotTable table = new SlotTable(Padding.rows(size.slots()) + 1);
        return new PagedDecoding(policy, spec, size, table, new PagedCache(policy, table, size));
    }

    @Override
    public Optional<Paging> paging() {
        return Optional.of(this);
    }

    @Override
    public int slots() {
        return wholeSlots;
    }

    @Override
    public int allSlots() {
        return allSlots;
    }

    PagedCache cache() {
        return cache;
    }

    @Override
    public boolean admits(int sequences, Collection<int[]> prompts) {
        return histories.keySet().stream().allMatch(cache::isResident)
                && cache.canSpare(layout -> sequences
                        + prompts.stream()
                                .filter(prompt -> !isLatest(prompt))
                                .mapToLong(prompt -> layout.visiblePages(prompt.length))
                                .sum());
    }

    @Override
    public void release(int slot) {
        histories.remove(slot);
        cache.evict(slot);
    }

    @Override
    public void seat(Prefix prefix, int[] rows, int[] slots) {
        for (int i = 0; i < slots.length; i++) {
            int[] prompt = ((ComputedPrompts) prefix).prompt(rows[i]);
            release(slots[i]);
            histories.put(slots[i], new SlotHistory(prompt, imagesIn(prompt)));
        }
        int[] known = Arrays.stream(slots)
                .filter(slot -> isLatest(history(slot).prompt()))
                .toArray();
        copy(Arrays.stream(known).map(any -> latest).toArray(), known);
        int[] others = IntStream.range(0, slots.length)
                .filter(i -> !cache.isResident(slots[i]))
                .toArray();
        if (others.length > 0) {
            cache.evict(latest);
            super.seat(
                    prefix,
                    Arrays.stream(others).map(i -> rows[i]).toArray(),
                    Arrays.stream(others).map(i -> slots[i]).toArray());
            int last = slots[others[others.length - 1]];
            copy(new int[] {last}, new int[] {latest});
            latestPrompt = history(last).prompt();
        }
    }

    private boolean isLatest(int[] prompt) {
        return cache.isResident(latest) && Arrays.equals(prompt, latestPrompt);
    }

    @Override
    public void append(int[] slots, int[][] tokens) {
        super.append(slots, tokens);
        IntStream.range(0, slots.length).forEach(i -> history(slots[i]).add(tokens[i], imagesIn(tokens[i])));
    }

    /** A sequence that finds no room for its tokens is evicted, and gets them when it is computed again. */
    @Override
    void run(AppendPass pass) {
        for (SlotCache.Extent span : pass.extents()) {
            int slot = table.slot(span.row());
            if (cache.isResident(slot) && !makeRoom(() -> cache.claim(slot, span.to()), () -> newerThan(slot))) {
                cache.evict(slot);
            }
        }
        pass.ofRows(row -> cache.isResident(table.slot(row))).ifPresent(super::run);
    }

    @Override
    public void fork(int[] from, int[] to) {
        super.fork(from, to);
        List<SlotHistory> copies =
                Arrays.stream(from).mapToObj(slot -> history(slot).copy()).toList();
        IntStream.range(0, to.length).forEach(i -> histories.put(to[i], copies.get(i)));
    }

    @Override
    public void force(int slot, int token) {
        super.force(slot, token);
        history(slot).replaceLast(token);
    }

    @Override
    public Draw step(int[] slots, float[] uniforms, SamplingSettings settings, List<Bias> biases) {
        Draw draw = super.step(slots, uniforms, settings, biases);
        IntStream.range(0, slots.length).forEach(i -> history(slots[i]).add(new int[] {draw.tokens()[i]}, List.of()));
        return draw;
    }

    @Override
    int gather(int[] slots) {
        int rows = super.gather(slots);
        if (ready(slots).length < slots.length) {
            throw new IllegalStateException("Invalid slots: %s (must be ready)".formatted(Arrays.toString(slots)));
        }
        return rows;
    }

    @Override
    public int[] ready(int[] slots) {
        BitSet wanted = new BitSet();
        Arrays.stream(slots).forEach(wanted::set);
        BitSet ready = new BitSet();
        boolean isOlderWaiting = false;
        for (int slot : histories.keySet().stream().filter(wanted::get).toList()) {
            // One must go on, even if older sequences that are idle have to give way.
            Supplier<List<Integer>> victims = ready.isEmpty() ? () -> allBut(slot) : () -> newerThan(slot);
            if (!cache.isResident(slot) && !isOlderWaiting) {
                ToLongFunction<PageLayout> pages = layout -> layout.peakPages(1, table.length(slot));
                if (ready.isEmpty() ? makeRoom(() -> cache.hasFree(pages), victims) : cache.canSpare(pages)) {
                    restore(slot);
                }
            }
            ready.set(slot, cache.isResident(slot) && makeRoom(() -> cache.claim(slot, table.length(slot)), victims));
            isOlderWaiting |= !ready.get(slot);
        }
        return Arrays.stream(slots).filter(ready::get).toArray();
    }

    /**
     * Evicts the latest prompt, and then victims from the last one on, until an attempt succeeds. Returns whether it
     * did.
     */
    private boolean makeRoom(BooleanSupplier attempt, Supplier<List<Integer>> victims) {
        if (attempt.getAsBoolean()) {
            return true;
        }
        Deque<Integer> left = new ArrayDeque<>(victims.get());
        left.add(latest);
        while (!left.isEmpty()) {
            cache.evict(left.removeLast());
            if (attempt.getAsBoolean()) {
                return true;
            }
        }
        return false;
    }

    private List<Integer> newerThan(int slot) {
        return histories.keySet().stream()
                .dropWhile(other -> other != slot)
                .skip(1)
                .toList();
    }

    private List<Integer> allBut(int slot) {
        return histories.keySet().stream().filter(other -> other != slot).toList();
    }

    /** Computes an evicted sequence again, up to any token that it has sampled but not fed. */
    private void restore(int slot) {
        SlotHistory history = history(slot);
        int fed = table.length(slot) - (table.pending(slot) == SlotTable.NOTHING_TO_FEED ? 0 : 1);
        ShownImages images = history.images().isEmpty() ? () -> {} : policy.show(history.images());
        try (images;
                ComputedPrompts prompt = prefill(List.of(history.prompt()))) {
            prompt.seat(cache, new int[] {0}, new int[] {slot});
            feed(List.of(new AppendPass.Span(table.row(slot), history.prompt().length, history.afterPrompt(fed))));
        }
    }

    /** Returns the images to keep with these tokens; none if no sequence can be evicted. */
    private List<EmbeddedImage> imagesIn(int[] tokens) {
        return policy.images()
                .filter(any -> wholeSlots < allSlots)
                .map(shown -> shown.startingIn(tokens))
                .orElse(List.of());
    }

    private SlotHistory history(int slot) {
        return Objects.requireNonNull(histories.get(slot));
    }
}
