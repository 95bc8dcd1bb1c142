package org.waggle.executor.engine.decoding;

import ai.djl.pytorch.engine.PtNDArray;
import ai.djl.pytorch.engine.PtNDManager;
import java.util.ArrayList;
import java.util.List;
import org.waggle.executor.engine.Padding;
import org.waggle.executor.engine.runtime.Tensors;
import org.waggle.executor.engine.runtime.TorchArguments;

/**
 * The KV cache, recurrent state and last hidden states of a session: tensors with a row for each slot (slots.py). They
 * take their shapes from the first prompts that are copied in.
 */
public final class SlotCache implements AutoCloseable {
    private final GeneratingPolicy policy;
    private final PtNDManager manager;
    private final DecodingForm form;
    private final int rows;
    private final int maxTokens;
    private final List<PtNDArray> entries = new ArrayList<>();
    private int capacity;

    /** Creates a cache for rows of at most {@code maxTokens} each. */
    SlotCache(GeneratingPolicy policy, DecodingForm form, int rows, int maxTokens) {
        this.policy = policy;
        this.manager = policy.scope();
        this.form = form;
        this.rows = rows;
        this.maxTokens = maxTokens;
        this.capacity = Padding.cache(form == DecodingForm.GROWING ? 1 : maxTokens);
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

    /** Makes room for this many tokens in each row. */
    void reserve(int tokens) {
        if (tokens > capacity) {
            capacity = Padding.cache(Math.max(tokens, Math.min(2 * capacity, maxTokens)));
            entries.replaceAll(this::grown);
        }
    }

    /**
     * Copies the cache entries of prefilled prompts into rows of this cache.
     *
     * @param prompts the entries that a prefill returned
     * @param seats [2, n]: source row in {@code prompts}, destination row in this cache
     * @param length length of the longest of the prompts
     */
    void seat(List<PtNDArray> prompts, int[] seats, int length) {
        reserve(length);
        if (entries.isEmpty()) {
            allocate(prompts);
        }
        try (PtNDManager scope = policy.scope();
                TorchArguments arguments = new TorchArguments()) {
            arguments.list(entries).list(prompts);
            arguments.tensor(Tensors.longs(scope, seats, 2, seats.length / 2)).integer(length);
            policy.decode("seat", arguments);
        }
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

    private void allocate(List<PtNDArray> prompts) {
        try (TorchArguments arguments = new TorchArguments()) {
            arguments.list(prompts).integer(rows).integer(capacity).flag(form != DecodingForm.GROWING);
            entries.addAll(policy.decoded("empty_cache", arguments, manager));
        }
    }

    private PtNDArray grown(PtNDArray entry) {
        try (TorchArguments arguments = new TorchArguments();
                entry) {
            return policy.decoded("grow", arguments.tensor(entry).integer(capacity), manager)
                    .get(0);
        }
    }
}
