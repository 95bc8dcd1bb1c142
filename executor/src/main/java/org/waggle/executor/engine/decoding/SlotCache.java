package org.waggle.executor.engine.decoding;

import ai.djl.pytorch.engine.PtNDArray;
import ai.djl.pytorch.engine.PtNDManager;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.waggle.executor.engine.Padding;
import org.waggle.executor.engine.runtime.Tensors;
import org.waggle.executor.engine.runtime.TorchArguments;

/**
 * The KV cache, recurrent state and last hidden states of a session: tensors with a row for each slot (slots.py). They
 * take their shapes from the first prompts that are copied in.
 */
public sealed class SlotCache implements AutoCloseable permits PooledCache, PagedCache {
    private final GeneratingPolicy policy;
    private final PtNDManager manager;
    private final DecodingForm form;
    private final SlotTable table;
    private final int maxTokens;
    private final List<PtNDArray> entries = new ArrayList<>();
    private int capacity;

    /** The positions in {@code [from, to)} that a call feeds to a row. */
    record Extent(int row, int from, int to) {
        boolean isIdle() {
            return from == to;
        }
    }

    SlotCache(GeneratingPolicy policy, DecodingForm form, SlotTable table, int maxLength) {
        this.policy = policy;
        this.manager = policy.scope();
        this.form = form;
        this.table = table;
        // One spare position: a full slot still writes there when other slots are stepped.
        this.maxTokens = maxLength + 1;
        this.capacity = Padding.cache(form == DecodingForm.GROWING ? 1 : maxTokens);
    }

    /** Creates a cache without pages for the slots of a table, each of at most {@code maxLength} tokens. */
    static SlotCache of(GeneratingPolicy policy, DecodingForm form, SlotTable table, int maxLength) {
        return form == DecodingForm.POOLED
                ? new PooledCache(policy, table, maxLength)
                : new SlotCache(policy, form, table, maxLength);
    }

    /** Returns the tensors in the order of slots.py; the cache owns them. */
    public List<PtNDArray> entries() {
        return entries;
    }

    /**
     * Returns views of the cache tensors from {@code row} on, which belong to {@code owner}. For row 0, returns the
     * cache's own tensors.
     */
    List<PtNDArray> entriesFrom(int row, PtNDManager owner) {
        if (row == 0) {
            return entries;
        }
        try (TorchArguments arguments = new TorchArguments()) {
            return policy.decoded("slots_from", arguments.list(entries).integer(row), owner);
        }
    }

    DecodingForm form() {
        return form;
    }

    /** Returns the number of tokens that each cache row can currently hold. */
    int capacity() {
        return capacity;
    }

    /** Makes room to feed these slots up to their lengths in the table. */
    void reserve(int[] slots) {
        grow(table.longest() + 1);
    }

    /**
     * Copies the cache entries of prompt {@code rows[i]} to slot {@code slots[i]}.
     *
     * @param prefilled the entries that a prefill of the prompts returned
     */
    void seat(List<PtNDArray> prefilled, List<int[]> prompts, int[] rows, int[] slots) {
        int length =
                Arrays.stream(rows).map(row -> prompts.get(row).length).max().orElseThrow();
        grow(length);
        if (entries.isEmpty()) {
            entries.addAll(allocate(prefilled, manager));
        }
        try (PtNDManager scope = policy.scope();
                TorchArguments arguments = new TorchArguments()) {
            arguments.list(entries).list(prefilled);
            arguments.tensor(Tensors.longs(scope, Padding.pairs(rows, rowsOf(slots)), 2, slots.length));
            policy.decode("seat", arguments.integer(length));
        }
    }

    /** Copies slot {@code from[i]}, of at most {@code length} tokens, to slot {@code to[i]}, for all i at once. */
    void fork(int[] from, int[] to, int length) {
        move(Padding.pairs(rowsOf(from), rowsOf(to)), length);
    }

    /** Records that an append feeds these spans, and returns the script's tables for them (slots.py). */
    Map<String, PtNDArray> appendTables(List<Extent> spans, PtNDManager scope) {
        return Map.of();
    }

    /** Like {@link #appendTables}, for each row of a step that reads no position from {@code used} on. */
    Map<String, PtNDArray> stepTables(List<Extent> rows, int used, PtNDManager scope) {
        return appendTables(rows.stream().filter(row -> !row.isIdle()).toList(), scope);
    }

    /** Returns the order in which a step's slots should fill the first rows, if that is worth moving them. */
    Optional<int[]> order(int[] slots) {
        return Optional.empty();
    }

    /**
     * Moves rows, all at once.
     *
     * @param moves [2, n]: old row, new row
     * @param length length of the longest sequence of any row
     */
    void move(int[] moves, int length) {
        try (PtNDManager scope = policy.scope();
                TorchArguments arguments = new TorchArguments()) {
            arguments
                    .list(entries)
                    .tensor(Tensors.longs(scope, moves, 2, moves.length / 2))
                    .integer(length);
            policy.decode("move", arguments);
        }
    }

    @Override
    public void close() {
        manager.close();
    }

    /** Returns the tensor that a method of the script makes to replace an entry, and frees that entry. */
    PtNDArray replaced(PtNDArray entry, String method, TorchArguments arguments) {
        try (entry) {
            return policy.decoded(method, arguments, manager).get(0);
        }
    }

    private int[] rowsOf(int[] slots) {
        return Arrays.stream(slots).map(table::row).toArray();
    }

    private void grow(int tokens) {
        if (tokens > capacity) {
            capacity = Padding.cache(Math.max(tokens, Math.min(2 * capacity, maxTokens)));
            entries.replaceAll(this::grown);
        }
    }

    /** Returns empty entries for those of a prefill. */
    List<PtNDArray> allocate(List<PtNDArray> prefilled, PtNDManager owner) {
        try (TorchArguments arguments = new TorchArguments()) {
            arguments.list(prefilled).integer(table.rows()).integer(capacity);
            return policy.decoded("empty_cache", arguments, owner);
        }
    }

    private PtNDArray grown(PtNDArray entry) {
        try (TorchArguments arguments = new TorchArguments()) {
            return replaced(entry, "grow", arguments.tensor(entry).integer(capacity));
        }
    }
}
