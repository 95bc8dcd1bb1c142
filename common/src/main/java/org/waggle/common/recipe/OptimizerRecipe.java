package org.waggle.common.recipe;

import java.io.Serializable;
import org.waggle.common.data.Auto;
import org.waggle.common.data.Choice;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;

/**
 * AdamW (Loshchilov and Hutter, arXiv:1711.05101) with decoupled weight decay on matrices only, after a global norm
 * clip.
 */
@Doc("AdamW with gradient clipping by global norm.")
public record OptimizerRecipe(
        @Auto(Choice.LEARNING_RATE) @Doc("Peak learning rate.")
        double learningRate,

        @Default("0")
        @Doc("The number of updates that the learning rate suits. A phase with fewer raises the rate in proportion, at"
                + " most tenfold; 0 never does. A method's value holds only if you neither state nor tune the rate.")
        int usualUpdates,

        @Default("0.9") @Doc("Adam's first-moment decay rate, in [0, 1).")
        double beta1,

        @Default("0.999") @Doc("Adam's second-moment decay rate, in [0, 1).")
        double beta2,

        @Default("1e-8") @Doc("Adam's epsilon, added to the denominator for numerical stability.")
        double epsilon,

        @Default("0") @Doc("Decoupled weight decay. Applies to matrices, not to biases or normalization weights.")
        double weightDecay,

        @Default("1") @Doc("Maximum gradient norm for clipping; 0 disables clipping.")
        double clipNorm,

        @Default("{}") @Doc("Learning rate schedule over the phase's updates.")
        ScheduleRecipe schedule,

        @Default("fresh")
        @Doc("Optimizer state at the start of the phase: fresh resets it, kept continues from the previous phase, as"
                + " rounds does after its first phase.")
        Moments moments)
        implements Serializable {
    private static final double MOST_RAISED = 10;

    /** The optimizer moments at the start of a phase. */
    public enum Moments {
        /** The moments are reset to zero. */
        FRESH,
        /** Carried over from the previous phase. */
        KEPT
    }

    /** Creates settings that reset the optimizer's moments at the start of the phase. */
    public OptimizerRecipe(
            double learningRate,
            double beta1,
            double beta2,
            double epsilon,
            double weightDecay,
            double clipNorm,
            ScheduleRecipe schedule) {
        this(learningRate, 0, beta1, beta2, epsilon, weightDecay, clipNorm, schedule, Moments.FRESH);
    }

    public OptimizerRecipe {
        Check.that(learningRate > 0, "learning-rate", learningRate, "must be > 0");
        Check.that(usualUpdates >= 0, "usual-updates", usualUpdates, "must be >= 0");
        Check.that(beta1 >= 0 && beta1 < 1, "beta1", beta1, "must be in [0, 1)");
        Check.that(beta2 >= 0 && beta2 < 1, "beta2", beta2, "must be in [0, 1)");
        Check.that(epsilon > 0, "epsilon", epsilon, "must be > 0");
        Check.that(weightDecay >= 0, "weight-decay", weightDecay, "must be >= 0");
        Check.that(clipNorm >= 0, "clip-norm", clipNorm, "must be >= 0; 0 disables clipping");
    }

    /** Returns the highest learning rate of a phase with this many updates, at least 1. */
    public double peak(long updates) {
        return learningRate * Math.min(MOST_RAISED, Math.max(1, (double) usualUpdates / updates));
    }
}
