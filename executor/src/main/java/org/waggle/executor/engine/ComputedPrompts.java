package org.waggle.executor.engine;

import ai.djl.pytorch.engine.PtNDArray;
import ai.djl.pytorch.engine.PtNDManager;
import ai.djl.pytorch.jni.IValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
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
    private final List<Part> parts = new ArrayList<>();
    private final Map<Part, List<PtNDArray>> computed = new HashMap<>();
    private boolean keepsParts;

    /**
     * Prompts of one forward pass.
     *
     * @param rows their indices
     * @param length what they are padded to
     */
    private record Part(List<Integer> rows, int length) {}

    /** @param isolated whether a prompt is padded only as far as keeps its bits, or to the longest of all */
    ComputedPrompts(TorchPolicy policy, IValue weights, List<int[]> prompts, boolean isolated) {
        prompts.forEach(prompt -> policy.requireKnown(Arrays.stream(prompt).asLongStream()));
        this.policy = policy;
        this.weights = weights;
        this.prompts = prompts.stream().map(int[]::clone).toList();
        this.manager = policy.scope();
        IntStream.range(0, prompts.size())
                .boxed()
                .collect(Collectors.groupingBy(
                        row -> isolated ? Padding.attentionClass(Padding.prompt(length(row))) : 0,
                        TreeMap::new,
                        Collectors.toList()))
                .values()
                .forEach(this::cutIntoParts);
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
        return prompts.get(row).length;
    }

    /** Copies row {@code rows[i]} into row {@code to[i]} of a session's cache. */
    void seat(SlotCache cache, int[] rows, int[] to) {
        for (Part part : parts) {
            int[] here = IntStream.range(0, rows.length)
                    .filter(i -> part.rows().contains(rows[i]))
                    .toArray();
            if (here.length > 0) {
                int[] from = Arrays.stream(here)
                        .map(i -> part.rows().indexOf(rows[i]))
                        .toArray();
                int[] into = Arrays.stream(here).map(i -> to[i]).toArray();
                int longest =
                        Arrays.stream(here).map(i -> length(rows[i])).max().orElseThrow();
                cache.seat(entries(part), Padding.pairs(from, into), longest);
            }
        }
        keepsParts = true;
    }

    /** Computes and keeps all parts, so that a benchmark times none of them. */
    ComputedPrompts precomputed() {
        keepsParts = true;
        parts.forEach(this::entries);
        return this;
    }

    @Override
    public void close() {
        manager.close();
    }

    private void cutIntoParts(List<Integer> rows) {
        int length = Padding.prompt(rows.stream().mapToInt(this::length).max().orElseThrow());
        int size = rowsPerPart(length);
        for (int from = 0; from < rows.size(); from += size) {
            parts.add(new Part(rows.subList(from, Math.min(rows.size(), from + size)), length));
        }
    }

    private List<PtNDArray> entries(Part part) {
        if (!keepsParts) {
            computed.values().forEach(entries -> entries.forEach(PtNDArray::close));
            computed.clear();
        }
        return computed.computeIfAbsent(part, this::compute);
    }

    private List<PtNDArray> compute(Part part) {
        // Needs no padding rows: a padded prompt alone has enough rows for every matrix product.
        int rows = part.rows().size();
        int length = part.length();
        int[] ids = new int[rows * length];
        int[] counts = new int[rows];
        for (int row = 0; row < rows; row++) {
            int[] prompt = prompts.get(part.rows().get(row));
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
