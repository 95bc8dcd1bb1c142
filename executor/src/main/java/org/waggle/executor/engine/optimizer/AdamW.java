package org.waggle.executor.engine.optimizer;

import java.io.Serializable;
import java.nio.FloatBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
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
        OptimizerShard next = OptimizerShard.fresh(shard.start(), new float[shard.weights().length]);
        updateInto(next, shard, FloatBuffer.wrap(gradient), update);
        return next;
    }

    /**
     * Writes the updated shard into the arrays of another, in one pass.
     *
     * @param target has the same length, and may be the shard itself
     * @param gradient before scaling, [elements] from its position to its limit; may be backed by libtorch memory
     */
    public void updateInto(OptimizerShard target, OptimizerShard shard, FloatBuffer gradient, Update update) {
        int elements = shard.weights().length;
        if (gradient.remaining() != elements) {
            throw new IllegalArgumentException(
                    "Invalid gradient: %d elements (must be %d)".formatted(gradient.remaining(), elements));
        }
        Objects.checkFromIndexSize(0, elements, target.weights().length);
        int head = update.beforeHead(shard.start(), elements);
        int from = 0;
        for (Stretch stretch : stretchesOf(shard)) {
            while (from < stretch.end()) {
                int to = from < head ? Math.min(head, stretch.end()) : stretch.end();
                double rate = from < head ? update.learningRate() : update.headRate();
                AdamStep step = AdamStep.of(settings, update, rate, stretch.decay());
                ShardLoops.fastest()
                        .adamw(target, shard, from, gradient.slice(gradient.position() + from, to - from), step);
                from = to;
            }
        }
    }

    /** The values of a shard from the end of the furthest earlier stretch to the index {@code end}; perhaps none. */
    private record Stretch(int end, double decay) {}

    private List<Stretch> stretchesOf(OptimizerShard shard) {
        long start = shard.start();
        long end = start + shard.weights().length;
        List<Stretch> stretches = new ArrayList<>();
        decaying.stream()
                .filter(range -> settings.weightDecay() != 0 && range.from() < end && range.to() > start)
                .sorted(Comparator.comparingLong(FlatRange::from))
                .forEachOrdered(range -> {
                    stretches.add(new Stretch((int) Math.max(range.from() - start, 0), 0));
                    stretches.add(new Stretch((int) (Math.min(range.to(), end) - start), settings.weightDecay()));
                });
        stretches.add(new Stretch(shard.weights().length, 0));
        return stretches;
    }
}
