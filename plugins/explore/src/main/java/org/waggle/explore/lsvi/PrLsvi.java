package org.waggle.explore.lsvi;

import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Job;
import org.waggle.explore.environment.Simulator;

/**
 * PR-LSVI (arXiv:2310.14554). The features φ(s, a) are the observation in the block of action a, and φ(τ) is their sum
 * over an episode. Each step:
 *
 * <ol>
 *   <li>draws a reward θ from its posterior, and plans for it by {@link ValueIteration};
 *   <li>runs that policy and the previous one, which gives episodes τ and τ';
 *   <li>asks which is better if two draws are expected to disagree: E|(φ(τ) - φ(τ'))ᵀ(θ - θ')| &gt; ε.
 * </ol>
 *
 * The answer is τ with probability σ(R(τ) - R(τ')), for the environment's return R. Nothing else learns from R.
 */
@Doc(
        "PR-LSVI: randomized least-squares value iteration that learns only from preferences between episodes, and asks for one only where it is uncertain.")
public record PrLsvi(
        @Doc("The environment, with discrete actions. Its rewards and transitions should be linear in the observation.")
        Simulator environment,

        @Default("100") @Doc("Number of steps, each with a new policy.")
        int steps,

        @Default("4") @Doc("Pairs of episodes per step, each of the new policy and the previous one.")
        int pairs,

        @Default("0.5")
        @Doc(
                "The paper's epsilon: a pair is labelled if two sampled rewards are expected to disagree on it by more than this.")
        double queryThreshold,

        @Default("1") @Doc("Scale of the sampled reward's deviation from its estimate, relative to the posterior's.")
        double rewardNoise,

        @Default("1") @Doc("Scale of the noise in the estimates of future value.")
        double valueNoise,

        @Default("0.4")
        @Doc(
                "Uncertainty up to which an estimate of future value is used as it is. After n visits to a one-hot state and action, the uncertainty is 1 / sqrt(n + 1).")
        double lowUncertainty,

        @Default("0.8")
        @Doc("Uncertainty from which unknown-value replaces the estimate. Below it, the two are blended.")
        double highUncertainty,

        @Default("1")
        @Doc(
                "Value assumed for each remaining step where the estimate is too uncertain; the largest reward is optimistic.")
        double unknownValue)
        implements Job {
    public PrLsvi {
        Check.that(steps >= 1, "steps", steps, "must be >= 1");
        Check.that(pairs >= 1, "pairs", pairs, "must be >= 1");
        Check.that(queryThreshold >= 0, "query-threshold", queryThreshold, "must be >= 0");
        Check.that(rewardNoise >= 0, "reward-noise", rewardNoise, "must be >= 0");
        Check.that(valueNoise >= 0, "value-noise", valueNoise, "must be >= 0");
        Check.that(lowUncertainty >= 0, "low-uncertainty", lowUncertainty, "must be >= 0");
        Check.that(
                highUncertainty > lowUncertainty,
                "high-uncertainty",
                highUncertainty,
                "must be > low-uncertainty, " + lowUncertainty);
    }

    @Override
    public Session open(Start start) {
        return new PreferenceLearning(this, start);
    }
}
