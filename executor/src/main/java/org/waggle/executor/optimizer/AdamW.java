package org.waggle.executor.optimizer;

import java.io.Serializable;
import java.nio.FloatBuffer;
import java.util.ArrayList;
import java.util.List;
import org.waggle.common.recipe.OptimizerRecipe;

/**
 * AdamW with decoupled weight decay, in the arithmetic of {@code torch.optim.AdamW} (float32, scalars computed in
 * double). For update t from 1, gradient g times its clip scale:
 *
 * <pre>
 * w ← w (1 - lr × decay)                      where w decays
 * m ← m + (1 - beta1) (g - m)
 * v ← beta2 v + (1 - beta2) g²
 * w ← w - lr / (1 - beta1^t) × m / (√v / √(1 - beta2^t) + epsilon)
 * </pre>
 *
 * <p>Papers: Adam (arXiv:1412.6980, algorithm 1); decoupled decay (arXiv:1711.05101, algorithm 2). We differ from the
 * latter as torch does: the decay is multiplied by the learning rate.
 *
 * @param settings betas, epsilon and decay; its rate, clip and schedule aren't read here
 * @param decaying stretches of the flat vector that decay, in any order: matrices, not vectors
 */
public record AdamW(OptimizerRecipe settings, List<FlatRange> decaying) implements Serializable {
    private static final int PIECE = 1 << 11;

    public AdamW {
        decaying = List.copyOf(decaying);
    }

    /** Returns this optimizer without decay in the stretches that overlap one of the given ranges. */
    public AdamW sparing(List<FlatRange> frozen) {
        return new AdamW(
                settings,
                decaying.stream()
                        .filter(own ->
                                frozen.stream().noneMatch(range -> range.from() < own.to() && own.from() < range.to()))
                        .toList());
    }

    /**
     * Returns the same optimizer with adjacent stretches joined. Every shard's task is sent all of them, and a mixture
     * of experts has tens of thousands of matrices.
     */
    public AdamW joined() {
        List<FlatRange> joined = new ArrayList<>();
        for (FlatRange next : decaying) {
            int last = joined.size() - 1;
            if (last >= 0 && joined.get(last).to() == next.from()) {
                joined.set(last, new FlatRange(joined.get(last).from(), next.to()));
            } else {
                joined.add(next);
            }
        }
        return new AdamW(settings, joined);
    }

    /**
     * The scalar inputs of one optimizer step.
     *
     * @param number Adam's step count t, from 1
     * @param gradientScale multiplies the gradient: {@link GradientNorm#scale}
     * @param headFrom index in the flat vector at which the value head begins
     * @param headRate the value head's learning rate; weight decay follows {@code learningRate} everywhere
     */
    public record Update(int number, double learningRate, double gradientScale, long headFrom, double headRate)
            implements Serializable {
        /** Creates an update in which the value head has the same learning rate as all other weights. */
        public Update(int number, double learningRate, double gradientScale) {
            this(number, learningRate, gradientScale, Long.MAX_VALUE, learningRate);
        }

        /** Returns how many elements of a shard precede the value head. */
        public int beforeHead(long start, int elements) {
            return (int) Math.min(Math.max(headFrom - start, 0), elements);
        }
    }

    /**
     * Returns the updated shard, leaving the given one unchanged.
     *
     * @param gradient before scaling, [elements]
     */
    public OptimizerShard update(OptimizerShard shard, float[] gradient, Update update) {
        return update(shard, FloatBuffer.wrap(gradient), update);
    }

    /** Returns the updated shard in new arrays. The old values are read once, which is faster than updating a copy. */
    public OptimizerShard update(OptimizerShard shard, FloatBuffer gradient, Update update) {
        OptimizerShard next = OptimizerShard.fresh(shard.start(), new float[shard.weights().length]);
        updateInto(next, shard, gradient, update);
        return next;
    }

    /**
     * Updates the shard in place.
     *
     * @param gradient before scaling, [elements] from its position to its limit; may be backed by libtorch memory
     */
    public void updateInPlace(OptimizerShard shard, FloatBuffer gradient, Update update) {
        updateInto(shard, shard, gradient, update);
    }

    private void updateInto(OptimizerShard target, OptimizerShard shard, FloatBuffer gradient, Update update) {
        int elements = shard.weights().length;
        if (gradient.remaining() != elements) {
            throw new IllegalArgumentException(
                    "Invalid gradient: %d elements (must be %d)".formatted(gradient.remaining(), elements));
        }
        List<FlatRange> ranges = decayingIn(shard);
        // The JIT vectorizes only short loops over arrays that share one index, so pieces are copied out and back.
        float[] piece = new float[PIECE];
        OptimizerShard window = OptimizerShard.fresh(0, new float[PIECE]);
        int head = update.beforeHead(shard.start(), elements);
        int from = 0;
        while (from < elements) {
            int count = Math.min(PIECE, (from < head ? head : elements) - from);
            gradient.get(gradient.position() + from, piece, 0, count);
            copy(shard, from, window, 0, count);
            decay(window.weights(), shard.start() + from, count, ranges, update);
            updateFirstMoment(window.firstMoment(), piece, count, (float) update.gradientScale());
            updateSecondMoment(window.secondMoment(), piece, count, (float) update.gradientScale());
            descend(window, count, update, from < head ? update.learningRate() : update.headRate());
            copy(window, 0, target, from, count);
            from += count;
        }
    }

    private List<FlatRange> decayingIn(OptimizerShard shard) {
        long end = shard.start() + shard.weights().length;
        return settings.weightDecay() == 0
                ? List.of()
                : decaying.stream()
                        .filter(range -> range.from() < end && range.to() > shard.start())
                        .toList();
    }

    private void decay(float[] weights, long start, int count, List<FlatRange> ranges, Update update) {
        float factor = (float) (1 - update.learningRate() * settings.weightDecay());
        for (FlatRange range : ranges) {
            // As int, so that the compiler may vectorise the loop.
            int from = (int) Math.min(Math.max(range.from() - start, 0), count);
            int to = (int) Math.min(Math.max(range.to() - start, 0), count);
            for (int i = from; i < to; i++) {
                weights[i] *= factor;
            }
        }
    }

    private static void copy(OptimizerShard source, int from, OptimizerShard target, int to, int count) {
        System.arraycopy(source.weights(), from, target.weights(), to, count);
        System.arraycopy(source.firstMoment(), from, target.firstMoment(), to, count);
        System.arraycopy(source.secondMoment(), from, target.secondMoment(), to, count);
    }

    private void updateFirstMoment(float[] first, float[] gradient, int count, float scale) {
        float share = (float) (1 - settings.beta1());
        for (int i = 0; i < count; i++) {
            first[i] += share * (gradient[i] * scale - first[i]);
        }
    }

    private void updateSecondMoment(float[] second, float[] gradient, int count, float scale) {
        float keep = (float) settings.beta2();
        float share = (float) (1 - settings.beta2());
        for (int i = 0; i < count; i++) {
            float g = gradient[i] * scale;
            second[i] = second[i] * keep + share * g * g;
        }
    }

    private void descend(OptimizerShard window, int count, Update update, double rate) {
        float epsilon = (float) settings.epsilon();
        float step = (float) (-rate / (1 - Math.pow(settings.beta1(), update.number())));
        float correction = (float) Math.sqrt(1 - Math.pow(settings.beta2(), update.number()));
        float[] weights = window.weights();
        float[] first = window.firstMoment();
        float[] second = window.secondMoment();
        for (int i = 0; i < count; i++) {
            weights[i] += step * first[i] / ((float) Math.sqrt(second[i]) / correction + epsilon);
        }
    }
}
