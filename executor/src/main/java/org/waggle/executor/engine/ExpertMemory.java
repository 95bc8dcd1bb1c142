package org.waggle.executor.engine;

import java.util.List;
import java.util.stream.Collectors;
import org.waggle.common.data.Precision;
import org.waggle.executor.engine.ParameterLayout.Parameter;

/**
 * Bounds the temporary tensors of expert_products.py that a layer's activations do not cover. Both sizes are 0 for a
 * model without experts.
 *
 * @param stacks bytes of one batch's stacked matrices, or of their gradient
 * @param stepRow bytes per sequence of a decoding step, in which every expert has an input and an output for each
 */
record ExpertMemory(long stacks, long stepRow) {
    /** Must match {@code batch_values} in expert_batches.py. */
    private static final long BATCH_VALUES = 1 << 26;

    /** Values that are dequantized at once. Must match {@code block_rows} in stored.py. */
    private static final long DEQUANTIZED_VALUES = 1 << 24;

    static ExpertMemory of(ParameterLayout layout, Precision precision) {
        return layout.parameters().stream()
                .filter(parameter -> parameter.isLinear() && parameter.isExpert())
                .collect(Collectors.groupingBy(Parameter::nameWithoutExpert))
                .values()
                .stream()
                .map(matrices -> ofProjection(matrices, precision))
                .reduce(new ExpertMemory(0, 0), ExpertMemory::max);
    }

    private static ExpertMemory ofProjection(List<Parameter> matrices, Precision precision) {
        Parameter one = matrices.get(0);
        long values = Math.min(matrices.size() * one.size(), Math.max(BATCH_VALUES, one.size()));
        // Beside a stack are its float32 form or its sources, and the indices and levels of some codes.
        long stacks = values * (precision.bytes() + Float.BYTES) + Long.BYTES * Math.min(values, DEQUANTIZED_VALUES);
        return new ExpertMemory(stacks, matrices.size() * (one.rows() + one.columns()) * precision.bytes());
    }

    private ExpertMemory max(ExpertMemory other) {
        return new ExpertMemory(Math.max(stacks, other.stacks), Math.max(stepRow, other.stepRow));
    }
}
