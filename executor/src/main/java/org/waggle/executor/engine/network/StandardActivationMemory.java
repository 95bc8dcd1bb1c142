package org.waggle.executor.engine.network;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.waggle.common.architecture.Attention;
import org.waggle.common.architecture.Block;
import org.waggle.common.architecture.Weight;
import org.waggle.common.architecture.Weight.Role;
import org.waggle.common.data.Precision;
import org.waggle.executor.engine.ActivationMemory;
import org.waggle.executor.engine.ActivationReuse;
import org.waggle.executor.engine.Activations;
import org.waggle.executor.engine.GpuMemory;
import org.waggle.executor.engine.loaded.NetworkSettings;

/**
 * Estimates the bytes that a gradient pass over standard layers needs besides weights and accumulated gradient. Such a
 * layer keeps its input and the results of its products and attention (results.py). The copies of a shared prompt's
 * keys and values, which libtorch's attention makes for each completion, are not counted.
 *
 * @param precision the dtype that is computed in
 * @param kernels whether the CPU kernels compute attention, which they do in either precision
 */
record StandardActivationMemory(NetworkShape shape, Precision precision, boolean kernels) implements ActivationMemory {
    private static final long FLOAT = Float.BYTES;

    @Override
    public long layers(Activations activations, long tokens) {
        int outer = Math.min(2 * NetworkSettings.FLOAT32_LAYERS, count());
        // The backward pass repeats libtorch's attention, so only one layer at a time holds its output.
        long dropped = kernels ? 0 : (count() - 1) * FLOAT * attention().queryWidth();
        long kept = switch (activations) {
            case KEPT -> outer * kept(FLOAT) + (count() - outer) * kept(precision.bytes()) - dropped;
            case RECOMPUTED -> count() * stream() + kept(FLOAT);
        };
        return tokens * (kept + repeated(FLOAT) + FLOAT * libtorchAttention(tokens));
    }

    @Override
    public long reused(ActivationReuse.Extent extent) {
        return (count() + 1) * reusedWidth(extent) * FLOAT;
    }

    @Override
    public long reusedWidth(ActivationReuse.Extent extent) {
        if (!kernels || precision != Precision.FLOAT32) {
            return 0;
        }
        return switch (extent) {
            case ALL -> kept(FLOAT) / FLOAT;
            case LAYER_INPUTS -> shape.hidden();
        };
    }

    @Override
    public long widened() {
        long values = matrices()
                .mapToLong(matrix -> (long) matrix.get(0) * matrix.get(1))
                .sum();
        return precision == Precision.FLOAT32 ? 0 : values * FLOAT;
    }

    @Override
    public long head(long tokens) {
        return tokens * shape.logits() * precision.bytes();
    }

    /** Returns the layers' memory use on a GPU, where attention's input and output are in float32 at most. */
    GpuMemory.Layers onGpu() {
        long size = precision.bytes();
        // Norms and RoPE; then gate, up, the activation and their product.
        long inference = 3 * stream() + 4 * FLOAT * qkv() + 2 * gateAndUp() * size;
        // A repeated layer, the temporaries of a norm's gradient, and those of the MLP or else of attention.
        long working = kept(size) + repeated(size) + 5 * stream() + Math.max(2 * gateAndUp() * size, 4 * FLOAT * qkv());
        return new GpuMemory.Layers(
                count(),
                count() * kept(size),
                working,
                inference,
                widened(),
                attention().heads(),
                attention().headSize(),
                attention().keyWidth(),
                shape.capsLogits());
    }

    /** Returns the bytes that a layer keeps per token, if the results of its other products have this element size. */
    private long kept(long size) {
        return stream() + FLOAT * (qkv() + attention().queryWidth()) + size * (gateAndUp() + 2L * shape.hidden());
    }

    /**
     * Returns the bytes per token that a layer's backward pass computes again: the norms, the input of attention, the
     * gated values, and the residual stream after attention and after the layer.
     */
    private long repeated(long size) {
        long norms = layer().weights().stream()
                .filter(weight -> weight.shape().equals(List.of(shape.hidden())))
                .filter(weight -> !weight.name().endsWith(".bias"))
                .count();
        return size * (norms * shape.hidden() + gateAndUp() / 2) + FLOAT * qkv() + 2 * stream();
    }

    /**
     * Returns the values per token that libtorch's attention holds in one layer: copies of its input, scores, and half
     * as many gradients.
     */
    private long libtorchAttention(long tokens) {
        long scores = NetworkActivationMemory.scores(layer(), Math.min(tokens, shape.maxPositions()));
        return kernels ? 0 : (qkv() + scores) * 3 / 2;
    }

    private long stream() {
        return shape.hidden() * FLOAT;
    }

    private long qkv() {
        return attention().queryWidth() + 2L * attention().keyWidth();
    }

    /** Returns the outputs of the MLP's gate and up projections: those of all products but the other three. */
    private long gateAndUp() {
        return matrices().mapToLong(matrix -> matrix.get(0)).sum() - qkv() - 2L * shape.hidden();
    }

    /** Returns [outputs, inputs] of each of a layer's matrices. */
    private Stream<List<Integer>> matrices() {
        return layer().weights().stream()
                .filter(weight -> weight.role() == Role.LINEAR)
                .map(Weight::shape);
    }

    private int count() {
        return shape.network().layers().size();
    }

    private Attention attention() {
        return Objects.requireNonNull(layer().attention());
    }

    /** Standard layers all have the same sizes. */
    private Block layer() {
        return shape.network().layers().get(0);
    }
}
