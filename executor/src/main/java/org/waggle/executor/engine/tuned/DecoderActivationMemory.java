package org.waggle.executor.engine.tuned;

import org.waggle.common.data.Precision;
import org.waggle.executor.engine.ActivationMemory;
import org.waggle.executor.engine.ActivationReuse;
import org.waggle.executor.engine.Activations;
import org.waggle.executor.engine.GpuMemory;

/**
 * Estimates the bytes that a gradient pass needs besides weights and accumulated gradient. It mirrors {@code Saved} in
 * training.py: each term is a tensor with one row per token. The copies of a shared prompt's keys and values, which
 * libtorch's attention makes for each completion, are not counted.
 *
 * @param precision the dtype that is computed in
 * @param kernels whether the CPU kernels compute attention, which they do in either precision
 */
record DecoderActivationMemory(DecoderShape shape, Precision precision, boolean kernels) implements ActivationMemory {
    private static final long FLOAT = Float.BYTES;

    /** Maximum attention scores saved per query, in head sizes. Beyond that, fused attention is used and saves none. */
    private static final long SCORES = 4;

    /** The number of layers at each end of the model that a CPU always computes in float32. */
    private static final int OUTER = 2;

    @Override
    public long layers(Activations activations, long tokens) {
        return tokens
                * switch (activations) {
                    case KEPT -> outer() * layer(FLOAT) + (shape.layers() - outer()) * layer(precision.bytes());
                    case RECOMPUTED -> (shape.layers() + 1) * stream() + layer(FLOAT);
                };
    }

    @Override
    public long reused(ActivationReuse.Extent extent) {
        return kernels && precision == Precision.FLOAT32 ? (shape.layers() + 1) * reusedWidth(extent) * FLOAT : 0;
    }

    /** Returns the values per token and layer that generation keeps; see {@code row_widths} in reuse.py. */
    long reusedWidth(ActivationReuse.Extent extent) {
        long beforeNorms = headNorms() > 0 ? queries() + keys() : 0;
        return switch (extent) {
            case ALL -> 2L * shape.hidden() + beforeNorms + attention() + feed();
            case LAYER_INPUTS -> shape.hidden();
        };
    }

    @Override
    public long widened() {
        return precision == Precision.FLOAT32 ? 0 : matricesOfLayer() * FLOAT;
    }

    @Override
    public long head(long tokens) {
        return tokens * shape.vocabulary() * precision.bytes();
    }

    /** Returns the layers' memory use on a GPU, where attention saves only its input and output, in float32 at most. */
    GpuMemory.Layers onGpu() {
        long qkv = FLOAT * (queries() + 2 * keys());
        long saved = 2 * stream() + qkv + FLOAT * (queries() + headNorms()) + feed() * precision.bytes();
        // Norms and RoPE; then gate, up, SiLU and their product.
        long inference = 3 * stream() + 4 * qkv + 2 * feed() * precision.bytes();
        // A recomputed layer, the temporaries of a norm's gradient, and those of the MLP or else of attention.
        long working = saved + 4 * stream() + Math.max(5 * feed() * precision.bytes() / 2, 4 * qkv);
        return new GpuMemory.Layers(
                shape.layers(),
                shape.layers() * saved,
                working,
                inference,
                widened(),
                shape.heads(),
                shape.headSize(),
                keys(),
                false);
    }

    /** Returns the bytes that a layer saves per token, given the element size of its matrix multiplications. */
    private long layer(long size) {
        return 2 * stream() + headNorms() * size + attention() * FLOAT + feed() * precision.bytes();
    }

    /** Returns the bytes per token of the residual stream, which is saved before and after attention. */
    private long stream() {
        return shape.hidden() * FLOAT;
    }

    /** Returns the query, key and value elements saved per token before QK normalization, if the model has it. */
    private long headNorms() {
        return shape.optional().contains(OptionalParameter.QUERY_NORM) ? queries() + 2 * keys() : 0;
    }

    /**
     * Returns the elements that attention saves per token: queries, keys, values and the output. libtorch adds copies
     * for its matrix multiplications, and at most {@value #SCORES} scores per query element.
     */
    private long attention() {
        long qkv = queries() + 2 * keys();
        return qkv + queries() + (kernels ? 0 : qkv + SCORES * queries());
    }

    /** Returns the output elements per token of the MLP's gate and up projections. */
    private long feed() {
        return 2L * shape.intermediate();
    }

    private long queries() {
        return (long) shape.heads() * shape.headSize();
    }

    private long keys() {
        return (long) shape.keyValueHeads() * shape.headSize();
    }

    private int outer() {
        return Math.min(2 * OUTER, shape.layers());
    }

    private long matricesOfLayer() {
        long attention = 2L * shape.hidden() * (queries() + keys());
        return attention + 3L * shape.hidden() * shape.intermediate();
    }
}
