package org.waggle.executor.engine.decoding;

import ai.djl.pytorch.engine.PtNDArray;
import ai.djl.pytorch.engine.PtNDManager;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.waggle.executor.engine.runtime.Tensors;
import org.waggle.executor.engine.runtime.TorchArguments;

/**
 * A cache in the form {@link DecodingForm#POOLED}. Only recurrent state and the last hidden states have a row for each
 * slot. Keys and values are where a {@link KeyPool} says, so they stay in place when rows move.
 */
final class PooledCache extends SlotCache {
    private final GeneratingPolicy policy;
    private final SlotTable table;
    private final KeyPool pool;

    PooledCache(GeneratingPolicy policy, SlotTable table, int maxLength) {
        super(policy, DecodingForm.POOLED, table, maxLength);
        this.policy = policy;
        this.table = table;
        this.pool = new KeyPool(table.rows(), maxLength);
    }

    @Override
    void reserve(int[] slots) {
        Arrays.stream(slots).forEach(slot -> pool.reserve(slot, table.length(slot)));
        place();
    }

    @Override
    void seat(List<PtNDArray> prefilled, List<int[]> prompts, int[] rows, int[] slots) {
        super.seat(prefilled, prompts, rows, slots);
        IntStream.range(0, slots.length).forEach(i -> pool.seat(slots[i], prompts.get(rows[i])));
        place();
        int[] starts = new int[prompts.size()];
        for (int row = 1; row < starts.length; row++) {
            starts[row] = starts[row - 1] + prompts.get(row - 1).length;
        }
        List<KeyPool.Copy> copies = new ArrayList<>();
        IntStream.range(0, slots.length).forEach(i -> copies.addAll(pool.fillPrompt(slots[i], starts[rows[i]])));
        copy(prefilled, copies);
    }

    @Override
    void fork(int[] from, int[] to, int length) {
        super.fork(from, to, length);
        pool.fork(from, to);
        place();
    }

    @Override
    Map<String, PtNDArray> appendTables(List<Extent> spans, PtNDManager scope) {
        int[] keys = spans.stream()
                .flatMapToInt(span -> IntStream.of(pool.feed(table.slot(span.row()), span.from(), span.to())))
                .toArray();
        return Map.of("pool", Tensors.longs(scope, keys, keys.length / KeyPool.COLUMNS, KeyPool.COLUMNS));
    }

    /** Attention reads a prompt once for consecutive rows. That is not worth moving recurrent state, which is large. */
    @Override
    Optional<int[]> order(int[] slots) {
        boolean isRecurrent = entries().stream().filter(entry -> !isPool(entry)).count() > 1;
        return isRecurrent ? Optional.empty() : Optional.of(pool.byPrompt(slots));
    }

    private void place() {
        KeyPool.Moves moves = pool.place();
        if (moves.isRepacked()) {
            // One layer at a time, so that only one exists twice.
            entries().replaceAll(entry -> isPool(entry) ? repacked(entry, moves.copies()) : entry);
        } else {
            copy(entries(), moves.copies());
        }
    }

    private PtNDArray repacked(PtNDArray entry, List<KeyPool.Copy> copies) {
        try (PtNDManager scope = policy.scope();
                TorchArguments arguments = new TorchArguments()) {
            return replaced(
                    entry,
                    "repack",
                    arguments.tensor(entry).integer(pool.size()).tensor(tensor(copies, scope)));
        }
    }

    private void copy(List<PtNDArray> sources, List<KeyPool.Copy> copies) {
        if (!copies.isEmpty()) {
            try (PtNDManager scope = policy.scope();
                    TorchArguments arguments = new TorchArguments()) {
                policy.decode(
                        "copy_places", arguments.list(entries()).list(sources).tensor(tensor(copies, scope)));
            }
        }
    }

    private static PtNDArray tensor(List<KeyPool.Copy> copies, PtNDManager scope) {
        int[] values = copies.stream()
                .flatMapToInt(copy -> IntStream.of(copy.from(), copy.to(), copy.places()))
                .toArray();
        return Tensors.longs(scope, values, copies.size(), 3);
    }

    private static boolean isPool(PtNDArray entry) {
        return entry.getShape().dimension() == 4;
    }
}
