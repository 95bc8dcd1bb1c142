package org.waggle.executor.engine.network;

import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Objects;
import org.waggle.common.architecture.Attention;
import org.waggle.common.architecture.Block;
import org.waggle.common.architecture.ImageInput;
import org.waggle.common.data.Precision;
import org.waggle.executor.engine.ActivationMemory;
import org.waggle.executor.engine.Activations;
import org.waggle.executor.engine.GpuMemory;
import org.waggle.executor.engine.ParameterLayout.Parameter;

/**
 * Estimates what autograd keeps of any layers, from the modules that an architecture declares. Activations count as
 * float32 in any precision, since only the inputs of matrix multiplications are narrower.
 *
 * @param precision the dtype that is computed in
 * @param kernels whether the CPU kernels compute attention, which they do in either precision
 */
record NetworkActivationMemory(NetworkShape shape, Precision precision, boolean kernels) implements ActivationMemory {
    /**
     * Maximum attention scores saved per query, in multiples of the head size. With more keys, fused attention is used
     * and saves none.
     */
    private static final long SCORES = 4;

    /** Queries per block of an image's attention. Must match {@code image_queries} in image_attention.py. */
    private static final long IMAGE_QUERIES = 128;

    /** On a GPU, delta.py keeps a second copy of the state and of the smaller updates for each chunk of 64 tokens. */
    private static final long TOKENS_PER_STATE = 32;

    @Override
    public long layers(Activations activations, long tokens) {
        LongSummaryStatistics layers = shape.network().layers().stream()
                .mapToLong(layer ->
                        layer.activations() + (kernels ? 0 : scores(layer, Math.min(tokens, shape.maxPositions()))))
                .summaryStatistics();
        long kept = switch (activations) {
            case KEPT -> layers.getSum();
            case RECOMPUTED -> layers.getCount() * shape.hidden() + layers.getMax();
        };
        // The backward pass holds the output gradients of one layer at a time.
        long gradients = layers.getMax() / 2;
        return tokens
                * Float.BYTES
                * (kept + gradients + shape.network().outer().activations() + shape.hidden() + images());
    }

    /**
     * Returns the values that images add per token, if all tokens are theirs: their rows and, in bidirectional
     * attention, one block's scores, weights and gradient. A GPU holds one stage's rows at a time, and its bound has
     * room for both.
     */
    private long images() {
        ImageInput input = shape.network().images();
        if (input == null) {
            return 0;
        }
        long heads = shape.network().layers().stream()
                .map(Block::attention)
                .filter(Objects::nonNull)
                .mapToLong(Attention::heads)
                .max()
                .orElse(0);
        return shape.hidden() * (1L + input.deepLayers()) + (input.bidirectional() ? 3 * IMAGE_QUERIES * heads : 0);
    }

    @Override
    public long widened() {
        return 0;
    }

    @Override
    public long head(long tokens) {
        return tokens * shape.logits() * precision.bytes();
    }

    /**
     * Returns the layers' memory use on a GPU, where a layer's autograd graph and its gradients are in memory together.
     */
    GpuMemory.Layers onGpu() {
        List<Block> layers = shape.network().layers();
        LongSummaryStatistics saved =
                layers.stream().mapToLong(NetworkActivationMemory::savedOnGpu).summaryStatistics();
        long outer = savedOnGpu(shape.network().outer());
        List<Attention> attention =
                layers.stream().map(Block::attention).filter(Objects::nonNull).toList();
        long matrix = shape.layout().groups().stream()
                .filter(group -> group.get(0).isLinear())
                .mapToLong(group -> group.stream().mapToLong(Parameter::size).sum())
                .max()
                .orElse(0);
        return new GpuMemory.Layers(
                layers.size(),
                saved.getSum() + outer,
                2 * saved.getMax() + outer,
                Math.max(saved.getMax(), outer),
                matrix * Float.BYTES,
                attention.stream().mapToInt(Attention::heads).max().orElse(0),
                attention.stream().mapToInt(Attention::headSize).max().orElse(0),
                attention.stream().mapToLong(Attention::keyWidth).max().orElse(0),
                shape.capsLogits());
    }

    /**
     * Returns the bytes of activations that a block saves per token on a GPU, including its attention's queries, keys
     * and values.
     */
    private static long savedOnGpu(Block block) {
        Attention attention = block.attention();
        long qkv = attention == null ? 0 : attention.queryWidth() + 2L * attention.keyWidth();
        return Float.BYTES * (block.activations() + qkv + block.state() / TOKENS_PER_STATE);
    }

    /** Returns the scores per token that libtorch's attention keeps in a layer. The CPU kernels keep none. */
    static long scores(Block layer, long keys) {
        Attention attention = layer.attention();
        if (attention == null) {
            return 0;
        }
        // A soft cap rules out fused attention, and keeps the scores both after tanh and after softmax. So do
        // sinks, which keep the weights with and without their own.
        return attention.softCap() > 0 || layer.hasSinks()
                ? 2L * attention.heads() * keys
                : SCORES * attention.queryWidth();
    }
}
