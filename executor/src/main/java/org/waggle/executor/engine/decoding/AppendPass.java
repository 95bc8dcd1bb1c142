package org.waggle.executor.engine.decoding;

import ai.djl.pytorch.engine.PtNDArray;
import ai.djl.pytorch.engine.PtNDManager;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.waggle.executor.engine.Padding;
import org.waggle.executor.engine.PrefillLimits;
import org.waggle.executor.engine.decoding.SessionModel.Fed;
import org.waggle.executor.engine.runtime.Tensors;

/**
 * One forward pass that appends packed tokens to sequences in the KV cache (spans.py). Each slot's tokens are split
 * into spans independently of the other slots.
 */
final class AppendPass {

    private final List<Span> spans = new ArrayList<>();
    private int tokens;

    /**
     * Consecutive tokens of one slot.
     *
     * @param row of the cache
     * @param offset position of the first token
     */
    record Span(int row, int offset, int[] tokens) {
        private Span piece(int from) {
            return new Span(
                    row,
                    offset + from,
                    Arrays.copyOfRange(tokens, from, Math.min(tokens.length, from + PrefillLimits.SPAN_TOKENS)));
        }
    }

    private AppendPass() {}

    /**
     * Splits token spans of any length into forward passes, which must run in order.
     *
     * @param limit maximum tokens per pass; a piece of a span that exceeds it gets a pass of its own
     */
    static List<AppendPass> of(List<Span> spans, int limit) {
        List<AppendPass> passes = new ArrayList<>();
        for (Span span : spans) {
            for (int from = 0; from < span.tokens().length; from += PrefillLimits.SPAN_TOKENS) {
                Span piece = span.piece(from);
                if (passes.isEmpty() || passes.get(passes.size() - 1).tokens + piece.tokens().length > limit) {
                    passes.add(new AppendPass());
                }
                passes.get(passes.size() - 1).add(piece);
            }
        }
        return passes;
    }

    /** Feeds the tokens to a cache that has room for them. */
    void run(GeneratingPolicy policy, SessionModel model, SlotCache cache, Batching batching) {
        int padded = batching.tokens(tokens);
        int[] ids = new int[padded];
        int[] positions = new int[padded];
        int[] table = new int[4 * spans.size()];
        IntStream.Builder keys = IntStream.builder();
        int start = 0;
        for (int i = 0; i < spans.size(); i++) {
            Span span = spans.get(i);
            int end = start + span.tokens().length;
            System.arraycopy(new int[] {span.row(), span.offset(), start, end}, 0, table, 4 * i, 4);
            for (int token = start; token < end; token++) {
                ids[token] = span.tokens()[token - start];
                positions[token] = span.offset() + token - start;
            }
            IntStream.of(cache.feed(span.row(), span.offset(), span.offset() + end - start))
                    .forEach(keys);
            start = end;
        }
        Supplier<List<Fed>> fed = () ->
                spans.stream().map(span -> new Fed(span.row(), span.tokens())).toList();
        try (PtNDManager scope = policy.scope()) {
            PtNDArray packed = Tensors.longs(scope, Padding.pairs(ids, positions), 2, padded);
            PtNDArray ranges = Tensors.longs(scope, table, spans.size(), 4);
            PtNDArray places = SlotCache.keyTable(keys.build().toArray(), scope);
            model.run(fed, weights -> policy.decoding().append(weights, cache, packed, ranges, places));
        }
    }

    private void add(Span span) {
        spans.add(span);
        tokens += span.tokens().length;
    }
}
