package org.waggle.executor.engine.decoding;

import ai.djl.pytorch.engine.PtNDArray;
import ai.djl.pytorch.engine.PtNDManager;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.waggle.common.spi.DecodingSession;
import org.waggle.executor.engine.Padding;
import org.waggle.executor.engine.PrefillLimits;
import org.waggle.executor.engine.decoding.SessionModel.Fed;
import org.waggle.executor.engine.runtime.Tensors;

/**
 * The KV cache entries of prefilled prompts, which can be copied into any number of decoding slots. Together the
 * entries could be as large as the KV cache. So the first call of {@code seat}, which does the copying, prefills and
 * frees one batch of prompts at a time. Later calls keep the batches that they compute.
 */
final class ComputedPrompts implements DecodingSession.Prefix {

    private final GeneratingPolicy policy;
    private final SessionModel model;
    private final DecodingForm form;
    private final List<int[]> prompts;
    private final PtNDManager manager;
    private final List<Part> parts;
    private final Map<Part, List<PtNDArray>> computed = new HashMap<>();
    private boolean keepsParts;

    /**
     * The prompts of one forward pass, with indices in {@code [from, to)}.
     *
     * @param rows padded number of prompts
     * @param length padded length of each prompt
     */
    private record Part(int from, int to, int rows, int length) {}

    /**
     * Prepares the prompts for prefill. If {@code isolated}, each prompt gets its own forward pass, whose shapes depend
     * on no other prompt.
     */
    ComputedPrompts(
            GeneratingPolicy policy, SessionModel model, DecodingForm form, List<int[]> prompts, boolean isolated) {
        prompts.forEach(prompt -> policy.requireReadable(Arrays.stream(prompt).asLongStream()));
        this.policy = policy;
        this.model = model;
        this.form = form;
        this.prompts = prompts.stream().map(int[]::clone).toList();
        this.manager = policy.scope();
        this.parts = policy.batching(form) == Batching.EXACT ? packedParts() : paddedParts(isolated);
    }

    /** Fills each pass with prompts of any lengths. The script computes none of the padding of its input. */
    private List<Part> packedParts() {
        List<Part> packed = new ArrayList<>();
        int from = 0;
        while (from < prompts.size()) {
            int to = from + 1;
            int tokens = length(from);
            while (to < prompts.size() && tokens + length(to) <= PrefillLimits.CHUNK_TOKENS) {
                tokens += length(to++);
            }
            packed.add(new Part(
                    from,
                    to,
                    to - from,
                    IntStream.range(from, to).map(this::length).max().orElseThrow()));
            from = to;
        }
        return packed;
    }

    private List<Part> paddedParts(boolean isolated) {
        List<Part> padded = new ArrayList<>();
        int longest = prompts.stream().mapToInt(prompt -> prompt.length).max().orElse(1);
        int size = isolated ? 1 : PrefillLimits.rowsPerPart(Padding.prompt(longest));
        for (int from = 0; from < prompts.size(); from += size) {
            int count = Math.min(size, prompts.size() - from);
            int length = Padding.prompt(isolated ? length(from) : longest);
            padded.add(new Part(from, from + count, isolated ? 1 : Padding.prompts(count, length), length));
        }
        return padded;
    }

    int[] prompt(int row) {
        return prompts.get(row);
    }

    int length(int row) {
        return prompts.get(row).length;
    }

    /** Copies the prefilled entries of prompt {@code rows[i]} to slot {@code slots[i]} of a session's cache. */
    void seat(SlotCache cache, int[] rows, int[] slots) {
        for (Part part : parts) {
            int[] here = IntStream.range(0, rows.length)
                    .filter(i -> rows[i] >= part.from() && rows[i] < part.to())
                    .toArray();
            if (here.length > 0) {
                int[] from = Arrays.stream(here).map(i -> rows[i] - part.from()).toArray();
                int[] into = Arrays.stream(here).map(i -> slots[i]).toArray();
                cache.seat(entries(part), prompts.subList(part.from(), part.to()), from, into);
                Arrays.stream(here).forEach(i -> model.seat(slots[i], prompts.get(rows[i])));
            }
        }
        keepsParts = true;
    }

    /** Prefills all prompts now and keeps the results, so that a benchmark's timing excludes the prefill. */
    ComputedPrompts precomputed() {
        keepsParts = true;
        parts.forEach(this::entries);
        return this;
    }

    @Override
    public void close() {
        manager.close();
    }

    private List<PtNDArray> entries(Part part) {
        if (!keepsParts) {
            computed.values().forEach(entries -> entries.forEach(PtNDArray::close));
            computed.clear();
        }
        return computed.computeIfAbsent(part, this::compute);
    }

    private List<PtNDArray> compute(Part part) {
        int rows = part.rows();
        int length = part.length();
        int[] ids = new int[rows * length];
        int[] counts = new int[rows];
        Arrays.fill(counts, 1);
        for (int row = 0; row < part.to() - part.from(); row++) {
            int[] prompt = prompts.get(part.from() + row);
            System.arraycopy(prompt, 0, ids, row * length, prompt.length);
            counts[row] = prompt.length;
        }
        Supplier<List<Fed>> fed = () -> Fed.prompts(prompts.subList(part.from(), part.to()));
        try (PtNDManager scope = policy.scope()) {
            PtNDArray tokens = Tensors.longs(scope, ids, rows, length);
            PtNDArray lengths = Tensors.longs(scope, counts, rows);
            return model.feed(fed, weights -> policy.decoding().prefill(weights, tokens, lengths, form, manager));
        }
    }
}
