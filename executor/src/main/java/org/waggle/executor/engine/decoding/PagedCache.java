package org.waggle.executor.engine.decoding;

import ai.djl.pytorch.engine.PtNDArray;
import ai.djl.pytorch.engine.PtNDManager;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.waggle.common.failure.RunException;
import org.waggle.executor.engine.KvCache;
import org.waggle.executor.engine.PageLayout;
import org.waggle.executor.engine.runtime.Tensors;
import org.waggle.executor.engine.runtime.TorchArguments;

/**
 * A cache in the form {@link DecodingForm#PAGED}. Only recurrent state and the last hidden states have a row for each
 * slot. Keys and values are where the {@link PagePool} of their window says. A slot is resident if it has its pages in
 * every pool.
 */
final class PagedCache extends SlotCache {
    /** New sequences leave one in this many pages to those that are growing. */
    private static final int HEADROOM = 10;

    private final GeneratingPolicy policy;
    private final SlotTable table;
    private final KvCache size;
    private final List<PageLayout> layouts;
    private final Map<PageLayout, PagePool> pools = new LinkedHashMap<>();
    private final SortedMap<Integer, int[]> promptOfResident = new TreeMap<>();

    PagedCache(GeneratingPolicy policy, SlotTable table, KvCache size) {
        super(policy, DecodingForm.PAGED, table, size.tokens());
        this.policy = policy;
        this.table = table;
        this.size = size;
        this.layouts = size.layouts();
        size.pages().forEach((layout, pages) -> pools.put(layout, new PagePool(layout, pages, size.tokens())));
    }

    boolean isResident(int slot) {
        return promptOfResident.containsKey(slot);
    }

    /** Returns whether each pool has this many free pages. */
    boolean hasFree(ToLongFunction<PageLayout> pages) {
        return pools.values().stream().allMatch(pool -> pages.applyAsLong(pool.layout()) <= pool.free());
    }

    /** Like {@link #hasFree}, with headroom in each pool that can run out. */
    boolean canSpare(ToLongFunction<PageLayout> pages) {
        return hasFree(layout -> {
            int all = pool(layout).size();
            return pages.applyAsLong(layout)
                    + (all < layout.peakPages(size.slots(), size.tokens()) ? all / HEADROOM : 0);
        });
    }

    /**
     * Gives a resident slot the pages to be fed up to a length, if there are enough, and returns whether there were.
     */
    boolean claim(int slot, int length) {
        boolean fits = pools.values().stream().allMatch(pool -> pool.canClaim(slot, length));
        if (fits) {
            pools.values().forEach(pool -> pool.claim(slot, length));
        }
        return fits;
    }

    void evict(int slot) {
        promptOfResident.remove(slot);
        pools.values().forEach(pool -> pool.release(slot));
    }

    /** Seats slots that are not resident. Those whose prompt finds no room stay so. */
    @Override
    void seat(List<PtNDArray> prefilled, List<int[]> prompts, int[] rows, int[] slots) {
        try (PtNDManager scope = policy.scope()) {
            super.seat(prefilled, prompts, rows, slots);
            copyShared(scope);
            Map<PagePool, IntStream.Builder> copies = new LinkedHashMap<>();
            pools.values().forEach(pool -> copies.put(pool, IntStream.builder()));
            Map<Integer, Integer> slotOfRow = new HashMap<>();
            for (int i = 0; i < slots.length; i++) {
                Integer first = slotOfRow.putIfAbsent(rows[i], slots[i]);
                if (first == null) {
                    place(slots[i], rows[i], prompts.get(rows[i]), copies);
                } else {
                    share(new int[] {first}, new int[] {slots[i]});
                }
            }
            copies.forEach(
                    (pool, tokens) -> fill(pool, prefilled, tokens.build().toArray(), scope));
        }
    }

    private void place(int slot, int row, int[] prompt, Map<PagePool, IntStream.Builder> copies) {
        if (hasFree(layout -> layout.visiblePages(prompt.length))) {
            OptionalInt sibling = promptOfResident.entrySet().stream()
                    .filter(other -> Arrays.equals(other.getValue(), prompt))
                    .mapToInt(Map.Entry::getKey)
                    .findFirst();
            copies.forEach((pool, tokens) -> pool.seat(slot, prompt.length, sibling)
                    .forEach(position -> tokens.add(row).add(position).add(pool.place(slot, position))));
            promptOfResident.put(slot, prompt);
        }
    }

    private void fill(PagePool pool, List<PtNDArray> prefilled, int[] copies, PtNDManager scope) {
        if (copies.length > 0) {
            try (TorchArguments arguments = new TorchArguments()) {
                arguments.list(layersOf(pool, entries())).list(layersOf(pool, prefilled));
                policy.decode("fill_pages", arguments.tensor(Tensors.longs(scope, copies, copies.length / 3, 3)));
            }
        }
    }

    @Override
    List<PtNDArray> allocate(List<PtNDArray> prefilled, PtNDManager owner) {
        if (keysIn(prefilled).size() != layouts.size()) {
            throw RunException.input(
                    "Invalid architecture: it calls attend %d times in %d layers that store keys (must be once in each with staticDecoding)",
                    keysIn(prefilled).size(), layouts.size());
        }
        int[] sizes = layouts.stream()
                .flatMapToInt(layout -> IntStream.of(pool(layout).size() + 1, layout.pageTokens()))
                .toArray();
        try (TorchArguments arguments = new TorchArguments()) {
            arguments.list(prefilled).integer(table.rows()).tensor(Tensors.longs(owner, sizes, layouts.size(), 2));
            return policy.decoded("empty_pages", arguments, owner);
        }
    }

    @Override
    void fork(int[] from, int[] to, int length) {
        super.fork(from, to, length);
        share(from, to);
    }

    private void share(int[] from, int[] to) {
        Map<Integer, int[]> before = new HashMap<>(promptOfResident);
        IntStream.range(0, from.length)
                .forEach(i -> promptOfResident.compute(to[i], (slot, old) -> before.get(from[i])));
        pools.values().forEach(pool -> pool.fork(from, to));
    }

    @Override
    Map<String, PtNDArray> stepTables(List<Extent> rows, int used, PtNDManager scope) {
        return tables(rows, scope, (pool, row) -> {
            int width = pool.layout().visiblePages(Math.max(1, Math.min(used, size.tokens())));
            return row.isIdle()
                    ? new int[width]
                    : pool.pages(table.slot(row.row()), pool.layout().firstVisible(row.from()), width);
        });
    }

    @Override
    Map<String, PtNDArray> appendTables(List<Extent> spans, PtNDManager scope) {
        int longest = spans.stream().mapToInt(Extent::to).max().orElseThrow();
        return tables(
                spans,
                scope,
                (pool, span) ->
                        pool.pages(table.slot(span.row()), 0, pool.layout().pages(longest)));
    }

    private Map<String, PtNDArray> tables(
            List<Extent> extents, PtNDManager scope, BiFunction<PagePool, Extent, int[]> pages) {
        copyShared(scope);
        Map<String, PtNDArray> tables = new LinkedHashMap<>();
        for (PagePool pool : pools.values()) {
            int[] all = extents.stream()
                    .flatMapToInt(extent -> IntStream.of(pages.apply(pool, extent)))
                    .toArray();
            tables.put(
                    String.valueOf(pool.layout().window()),
                    Tensors.longs(scope, all, extents.size(), all.length / extents.size()));
            // Only later calls can be given the pages that this frees.
            extents.stream()
                    .filter(extent -> !extent.isIdle())
                    .forEach(extent -> pool.advance(table.slot(extent.row()), extent.to()));
        }
        return tables;
    }

    /** Copies the shared pages that slots have claimed for themselves. */
    private void copyShared(PtNDManager scope) {
        for (PagePool pool : pools.values()) {
            int[] copies = pool.takeCopies();
            if (copies.length > 0) {
                try (TorchArguments arguments = new TorchArguments()) {
                    arguments
                            .list(layersOf(pool, entries()))
                            .tensor(Tensors.longs(scope, copies, 2, copies.length / 2));
                    policy.decode("copy_pages", arguments);
                }
            }
        }
    }

    private List<PtNDArray> layersOf(PagePool pool, List<PtNDArray> entries) {
        List<PtNDArray> keys = keysIn(entries);
        return IntStream.range(0, keys.size())
                .filter(layer -> layouts.get(layer).equals(pool.layout()))
                .mapToObj(keys::get)
                .toList();
    }

    private static List<PtNDArray> keysIn(List<PtNDArray> entries) {
        return entries.stream()
                .filter(entry -> entry.getShape().dimension() > 2)
                .toList();
    }

    PagePool pool(PageLayout layout) {
        return Objects.requireNonNull(pools.get(layout));
    }
}
