package org.waggle.explore.barfi;

import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Job;
import org.waggle.explore.environment.Simulator;

/**
 * BARFI (arXiv:2310.19007). A linear softmax policy θ maximizes the {@link InnerObjective} of a learned reward and
 * discount φ. Each step, φ follows the {@link ImplicitGradient} of the true return.
 */
@Doc("BARFI: policy gradient that learns how much of a heuristic reward to use, and the discount, so that the true"
        + " return rises.")
public record Barfi(
        @Doc("The environment, with discrete actions and an auxiliary reward.")
        Simulator environment,

        @Default("300") @Doc("Number of steps, each with one update of the reward.")
        int steps,

        @Default("learned")
        @Doc("The policy's reward: learned is BARFI; sum (true + auxiliary) and primary (true alone) are baselines.")
        Mix reward,

        @Default("16") @Doc("Episodes per step, and per update of the policy.")
        int episodes,

        @Default("1000") @Doc("Size of the replay buffer in episodes.")
        int buffer,

        @Default("15") @Doc("Updates of the policy per step.")
        int innerUpdates,

        @Default("5") @Doc("Hessian-vector products in the Neumann series; 0 ignores the Hessian.")
        int neumannTerms,

        @Default("5e-3") @Doc("Adam's learning rate for the policy.")
        double learningRate,

        @Default("5e-3") @Doc("Adam's learning rate for the reward and the discount.")
        double rewardLearningRate,

        @Default("0.25") @Doc("Weight of the policy's entropy; scale it with the rewards.")
        double entropy,

        @Default("0") @Doc("Weight of the squared distance of the learned reward from the sum.")
        double rewardPenalty,

        @Default("0") @Doc("Weight of the penalty on the discount.")
        double discountPenalty)
        implements Job {
    /** The reward that the policy is trained on. */
    public enum Mix {
        LEARNED,
        SUM,
        PRIMARY
    }

    public Barfi {
        Check.that(steps >= 1, "steps", steps, "must be >= 1");
        Check.that(episodes >= 2, "episodes", episodes, "must be >= 2");
        Check.that(buffer >= episodes, "buffer", buffer, "must be >= episodes, " + episodes);
        Check.that(innerUpdates >= 1, "inner-updates", innerUpdates, "must be >= 1");
        Check.that(neumannTerms >= 0, "neumann-terms", neumannTerms, "must be >= 0");
        Check.that(learningRate > 0, "learning-rate", learningRate, "must be > 0");
        Check.that(rewardLearningRate > 0, "reward-learning-rate", rewardLearningRate, "must be > 0");
        Check.that(entropy >= 0, "entropy", entropy, "must be >= 0");
        Check.that(rewardPenalty >= 0, "reward-penalty", rewardPenalty, "must be >= 0");
        Check.that(discountPenalty >= 0, "discount-penalty", discountPenalty, "must be >= 0");
    }

    @Override
    public Session open(Start start) {
        return new Bilevel(this, start);
    }
}
