package org.waggle.executor.engine;

import ai.djl.pytorch.engine.PtNDArray;
import ai.djl.pytorch.engine.PtNDManager;
import ai.djl.pytorch.jni.IValue;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.waggle.common.spi.DecodingSession;

/**
 * The cache entries of prompts, which are copied into as many slots as wanted. All of them could take as much memory as
 * the KV cache, so the first seating computes and releases them a part at a time. Later seatings keep them.
 */
final class ComputedPrompts implements DecodingSession.Prefix {
    /** Tokens that a forward pass aims for, here and in an {@link AppendPass}. */
    static final int CHUNK_TOKENS = 2048;

    private final TorchPolicy policy;
    private final IValue weights;
    private final List<int[]> prompts;
    private final PtNDManager manager;
    private final int[] lengths;
    private final int length;
    private final int rowsPerPart;
    private final Map<Integer, List<PtNDArray>> parts = new HashMap<>();
    private boolean keepsParts;

    ComputedPrompts(TorchPolicy policy, IValue weights, List<int[]> prompts) {
        prompts.forEach(prompt -> policy.requireKnown(Arrays.stream(prompt).asLongStream()));
        this.policy = policy;
        this.weights = weights;
        this.prompts = prompts.stream().map(int[]::clone).toList();
        this.manager = policy.scope();
        this.lengths = prompts.stream().mapToInt(prompt -> prompt.length).toArray();
        this.length = Padding.prompt(Arrays.stream(lengths).max().orElse(1));
        this.rowsPerPart = rowsPerPart(length);
    }

    static int rowsPerPart(int paddedLength) {
        return Padding.rows(CHUNK_TOKENS / paddedLength);
    }

    /** Returns a bound on the padded tokens of a part, for prompts up to a length. */
    static long mostTokens(int slots, int promptTokens) {
        long padded = Padding.prompt(promptTokens);
        return Math.min(Padding.rows(slots) * padded, Math.max(CHUNK_TOKENS, padded) + (Padding.rows(1) - 1) * padded);
    }

    int length(int row) {
        return lengths[row];
    }

    /** Copies row {@code rows[i]} into row {@code to[i]} of a session's cache. */
    void seat(SlotCache cache, int[] rows, int[] to) {
        for (int part = 0; part * rowsPerPart < prompts.size(); part++) {
            int index = part;
            int[] here = IntStream.range(0, rows.length)
                    .filter(i -> rows[i] / rowsPerPart == index)
                    .toArray();
            if (here.length > 0) {
                int[] from = Arrays.stream(here).map(i -> rows[i] % rowsPerPart).toArray();
                int[] into = Arrays.stream(here).map(i -> to[i]).toArray();
                int longest =
                        Arrays.stream(here).map(i -> lengths[rows[i]]).max().orElseThrow();
                cache.seat(entries(part), Padding.pairs(from, into), longest);
            }
        }
        keepsParts = true;
    }

    /** Computes and keeps all parts, so that a benchmark times none of them. */
    ComputedPrompts precomputed() {
        keepsParts = true;
        for (int part = 0; part * rowsPerPart < prompts.size(); part++) {
            entries(part);
        }
        return this;
    }

    @Override
    public void close() {
        manager.close();
    }

    private List<PtNDArray> entries(int part) {
        if (!keepsParts) {
            parts.values().forEach(entries -> entries.forEach(PtNDArray::close));
            parts.clear();
        }
        int from = part * rowsPerPart;
        return parts.computeIfAbsent(
                part, absent -> compute(prompts.subList(from, Math.min(prompts.size(), from + rowsPerPart))));
    }

    private List<PtNDArray> compute(List<int[]> part) {
        // Needs no padding rows: a padded prompt alone has enough rows for every matrix product.
        int rows = part.size();
        int[] ids = new int[rows * length];
        int[] counts = new int[rows];
        for (int row = 0; row < part.size(); row++) {
            int[] prompt = part.get(row);
            System.arraycopy(prompt, 0, ids, row * length, prompt.length);
            counts[row] = prompt.length;
        }
        try (PtNDManager scope = policy.scope()) {
            return policy.decoding()
                    .prefill(
                            weights,
                            Tensors.longs(scope, ids, rows, length),
                            Tensors.longs(scope, counts, rows),
                            manager);
        }
    }
}
