package org.waggle.executor.engine.optimizer;

/**
 * A shard of a model's weights in float32, with their AdamW moments.
 *
 * @param start index of its first element in the model's flat vector
 * @param weights [elements]
 * @param firstMoment moving average of the gradient, [elements]
 * @param secondMoment moving average of the squared gradient, [elements]
 */
public record OptimizerShard(long start, float[] weights, float[] firstMoment, float[] secondMoment)
        implements TrainedShard {
    public OptimizerShard {
        if (firstMoment.length != weights.length || secondMoment.length != weights.length) {
            throw new IllegalArgumentException(
                    "Invalid shard: %d weights, %d first and %d second moments (must be equal)"
                            .formatted(weights.length, firstMoment.length, secondMoment.length));
        }
    }

    /** Returns a shard with the given weights and zero AdamW moments, as before the first update. */
    public static OptimizerShard fresh(long start, float[] weights) {
        return new OptimizerShard(start, weights, new float[weights.length], new float[weights.length]);
    }

    @Override
    public OptimizerShard onHeap() {
        return this;
    }

    @Override
    public void update(AdamW optimizer, GradientValues gradient, AdamW.Update update) {
        optimizer.updateInto(this, this, gradient.floats(), update);
    }

    /** Returns a deep copy. */
    public OptimizerShard copy() {
        return new OptimizerShard(start, weights.clone(), firstMoment.clone(), secondMoment.clone());
    }
}
