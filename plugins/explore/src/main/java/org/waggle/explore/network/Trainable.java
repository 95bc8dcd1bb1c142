package org.waggle.explore.network;

import java.util.Arrays;
import java.util.List;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.OptimizerRecipe;
import org.waggle.common.recipe.ScheduleRecipe;
import org.waggle.executor.engine.optimizer.AdamW;
import org.waggle.executor.engine.optimizer.GradientNorm;
import org.waggle.executor.engine.optimizer.OptimizerShard;

/**
 * Parameters with their Adam state. Immutable.
 *
 * @param updates number of updates so far
 */
public record Trainable(float[] weights, float[] firstMoment, float[] secondMoment, int updates) {
    /** Returns parameters that have had no update. */
    public static Trainable of(float[] weights) {
        return new Trainable(weights, new float[weights.length], new float[weights.length], 0);
    }

    /** Returns the weights as doubles. */
    public double[] values() {
        double[] values = new double[weights.length];
        Arrays.setAll(values, i -> weights[i]);
        return values;
    }

    /**
     * Returns the parameters after one Adam update that lowers a loss.
     *
     * @param clipNorm maximum norm of the gradient; 0 for none
     * @throws RunException of kind {@link FailureKind#NUMERIC} if the gradient is not finite
     */
    public Trainable descend(float[] gradient, double learningRate, double clipNorm) {
        double norm = Math.sqrt(GradientNorm.sumOfSquares(0, gradient, gradient.length));
        if (!Double.isFinite(norm)) {
            throw new RunException(
                    FailureKind.NUMERIC,
                    "Cannot update: the gradient's norm is %s (lower the learning rate, or scale the inputs)"
                            .formatted(norm));
        }
        ScheduleRecipe constant = new ScheduleRecipe(ScheduleRecipe.Shape.CONSTANT, 0, 0);
        AdamW adam = new AdamW(new OptimizerRecipe(learningRate, 0.9, 0.999, 1e-8, 0, clipNorm, constant), List.of());
        OptimizerShard next = adam.update(
                new OptimizerShard(0, weights, firstMoment, secondMoment),
                gradient,
                new AdamW.Update(updates + 1, learningRate, GradientNorm.scale(norm, clipNorm)));
        return new Trainable(next.weights(), next.firstMoment(), next.secondMoment(), updates + 1);
    }

    /** Returns the parameters after one Adam update that raises an objective. */
    public Trainable ascend(double[] gradient, double learningRate) {
        float[] negated = new float[gradient.length];
        for (int i = 0; i < gradient.length; i++) {
            negated[i] = (float) -gradient[i];
        }
        return descend(negated, learningRate, 0);
    }
}
