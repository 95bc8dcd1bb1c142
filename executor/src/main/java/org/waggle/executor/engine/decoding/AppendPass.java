package org.waggle.executor.engine.decoding;

import ai.djl.pytorch.engine.PtNDArray;
import ai.djl.pytorch.engine.PtNDManager;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntPredicate;
import org.waggle.executor.engine.ImageIds;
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
    private final List<Fed> fed = new ArrayList<>();
    private int tokens;

    /**
     * Consecutive tokens of one slot.
     *
     * @param row of the cache
     * @param offset position of the first token
     */
    record Span(int row, int offset, int[] tokens) {
        /** Returns the end of the tokens from {@code from} on that must be in one pass. */
        private int cutAfter(int from, boolean keepsImagesWhole) {
            int to = Math.min(tokens.length, from + PrefillLimits.SPAN_TOKENS);
            while (keepsImagesWhole
                    && to < tokens.length
                    && ImageIds.isImage(tokens[to - 1])
                    && ImageIds.isImage(tokens[to])) {
                to++;
            }
            return to;
        }
    }

    private AppendPass() {}

    /**
     * Splits token spans of any length into forward passes, which must run in order.
     *
     * @param limit maximum tokens per pass; a piece of a span that exceeds it gets a pass of its own
     * @param keepsImagesWhole whether no pass may end inside an image, because its tokens attend to its later ones
     */
    static List<AppendPass> of(List<Span> spans, int limit, boolean keepsImagesWhole) {
        List<AppendPass> passes = new ArrayList<>();
        for (Span span : spans) {
            int from = 0;
            while (from < span.tokens().length) {
                int to = span.cutAfter(from, keepsImagesWhole);
                if (passes.isEmpty() || passes.get(passes.size() - 1).tokens + to - from > limit) {
                    passes.add(new AppendPass());
                }
                passes.get(passes.size() - 1).add(span, from, to);
                from = to;
            }
        }
        return passes;
    }

    List<SlotCache.Extent> extents() {
        return spans.stream()
                .map(span -> new SlotCache.Extent(span.row(), span.offset(), span.offset() + span.tokens().length))
                .toList();
    }

    /** Returns this pass with only the tokens of some rows; empty if they have none. */
    Optional<AppendPass> ofRows(IntPredicate isKept) {
        AppendPass kept = new AppendPass();
        spans.stream().filter(span -> isKept.test(span.row())).forEach(kept.spans::add);
        for (Fed each : fed) {
            if (isKept.test(each.row())) {
                kept.fed.add(new Fed(each.row(), kept.tokens, each.ids(), each.from(), each.to()));
                kept.tokens += each.to() - each.from();
            }
        }
        return kept.tokens == 0 ? Optional.empty() : Optional.of(kept);
    }

    /** Feeds the tokens to a cache that has room for them. */
    void run(GeneratingPolicy policy, SessionModel model, SlotCache cache, Batching batching) {
        int padded = batching.tokens(tokens);
        int[] ids = new int[padded];
        int[] positions = new int[padded];
        int[] table = new int[4 * spans.size()];
        int start = 0;
        for (int i = 0; i < spans.size(); i++) {
            Span span = spans.get(i);
            int end = start + span.tokens().length;
            System.arraycopy(new int[] {span.row(), span.offset(), start, end}, 0, table, 4 * i, 4);
            for (int token = start; token < end; token++) {
                ids[token] = span.tokens()[token - start];
                positions[token] = span.offset() + token - start;
            }
            start = end;
        }
        try (PtNDManager scope = policy.scope()) {
            PtNDArray packed = Tensors.longs(scope, Padding.pairs(ids, positions), 2, padded);
            PtNDArray ranges = Tensors.longs(scope, table, spans.size(), 4);
            Map<String, PtNDArray> tables = cache.appendTables(extents(), scope);
            model.run(() -> fed, weights -> policy.decoding().append(weights, cache, packed, ranges, tables));
        }
    }

    private void add(Span span, int from, int to) {
        fed.add(new Fed(span.row(), tokens, span.tokens(), from, to));
        for (int first = from; first < to; first += PrefillLimits.SPAN_TOKENS) {
            int[] piece = Arrays.copyOfRange(span.tokens(), first, Math.min(to, first + PrefillLimits.SPAN_TOKENS));
            spans.add(new Span(span.row(), span.offset() + first, piece));
        }
        tokens += to - from;
    }
}
