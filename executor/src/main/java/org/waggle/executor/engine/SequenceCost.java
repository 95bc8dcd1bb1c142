package org.waggle.executor.engine;

import org.waggle.common.data.TrainingSequence;

/**
 * The tokens that a forward pass computes for a sequence.
 *
 * @param shared computed once for adjacent sequences with the same prompt
 * @param own computed for this sequence alone
 * @param padding how padding tokens count against the micro-batch's token limit
 */
public record SequenceCost(int shared, int own, RowPadding padding) {
    /** Returns a decoder's cost on a CPU: the prompt is shared, and the last token is only a target. */
    public static SequenceCost causal(TrainingSequence sequence) {
        return new SequenceCost(
                sequence.promptTokens().length, Math.max(0, sequence.tokens().length - 1), RowPadding.IGNORED);
    }

    /**
     * Returns the number of tokens that a sequence costs in the given model, on the device that {@code settings}
     * selects.
     */
    public static SequenceCost of(TrainingSequence sequence, TextShape shape, ComputeSettings settings) {
        SequenceCost cost = settings.gpu().isPresent() ? onGpu(sequence, shape) : causal(sequence);
        return shape.isEncoder() ? new SequenceCost(0, cost.shared + cost.own, cost.padding) : cost;
    }

    /**
     * Returns a sequence's cost on a GPU. Every scored token counts, since the output heads keep a row for each. A
     * value head also scores the sequence's end.
     */
    private static SequenceCost onGpu(TrainingSequence sequence, TextShape shape) {
        int scored = sequence.tokens().length + (shape.values() > 0 ? 1 : 0);
        return new SequenceCost(sequence.promptTokens().length, scored, shape.gpuPadding());
    }
}
