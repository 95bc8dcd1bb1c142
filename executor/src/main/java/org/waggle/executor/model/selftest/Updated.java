package org.waggle.executor.model.selftest;

import java.util.List;
import java.util.OptionalInt;
import java.util.stream.DoubleStream;
import org.waggle.common.recipe.OptimizerRecipe;
import org.waggle.common.recipe.ScheduleRecipe;
import org.waggle.executor.engine.DeviceShard;
import org.waggle.executor.engine.DeviceValues;
import org.waggle.executor.engine.optimizer.AdamW;
import org.waggle.executor.engine.optimizer.FlatRange;
import org.waggle.executor.engine.optimizer.OptimizerShard;

/**
 * Two AdamW updates on a device; the second depends on the moments.
 *
 * @param squaredNorm of the gradient, as the device computes it for clipping
 * @param state weights and moments afterwards
 */
record Updated(double squaredNorm, OptimizerShard state) {
    private static final double RATE = 0.01;
    private static final AdamW OPTIMIZER = new AdamW(
            new OptimizerRecipe(RATE, 0.9, 0.95, 1e-8, 0.5, 0, new ScheduleRecipe(ScheduleRecipe.Shape.CONSTANT, 0, 1)),
            List.of(new FlatRange(100, 10_000)));
    private static final List<AdamW.Update> UPDATES =
            List.of(new AdamW.Update(1, RATE, 1), new AdamW.Update(2, RATE, 0.25));

    static Updated on(OptionalInt gpu, TinyModel model, DeviceValues gradient) {
        DeviceShard.Place place = new DeviceShard.Place(DeviceValues.newOwner(), gpu.orElse(-1), 1);
        try {
            double squaredNorm = gradient.measured().squares();
            DeviceShard shard = place.hold(0, OptimizerShard.fresh(0, model.trainedWeights()));
            UPDATES.forEach(update -> shard.update(OPTIMIZER, gradient, update));
            return new Updated(squaredNorm, shard.onHeap());
        } finally {
            place.free();
        }
    }

    /**
     * Returns the largest relative error against AdamW in Java. The reference uses the device's gradient, because AdamW
     * would turn a rounding error near zero into a full step.
     */
    double error(TinyModel model, float[] gradient) {
        float[] initial = model.trainedWeights();
        OptimizerShard expected = OptimizerShard.fresh(0, initial.clone());
        for (AdamW.Update update : UPDATES) {
            expected = OPTIMIZER.update(expected, gradient, update);
        }
        return DoubleStream.of(
                        Math.abs(squaredNorm / Errors.squares(gradient) - 1),
                        Errors.relative(
                                Errors.difference(state.weights(), initial),
                                Errors.difference(expected.weights(), initial)),
                        Errors.relative(state.firstMoment(), expected.firstMoment()),
                        Errors.relative(state.secondMoment(), expected.secondMoment()))
                .max()
                .orElseThrow();
    }
}
