package org.waggle.executor.learn.advantage;

import java.util.Arrays;
import java.util.function.IntToDoubleFunction;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Moments;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.AdvantageEstimator;
import org.waggle.common.spi.Batch;
import org.waggle.common.spi.StepContext;
import org.waggle.executor.learn.gradient.CriticValues;
import org.waggle.executor.learn.gradient.ReferenceLogRatios;

/**
 * Generalized advantage estimation: each token's return relative to the prediction of the critic V. Only the T trained
 * tokens are time steps, so an episode's observations cause no discounting or decay. A turn's reward is assigned to its
 * last token, and the remaining reward to the final token:
 *
 * <pre>
 * d_t = r_t + gamma V_(t+1) - V_t, with V_T = 0
 * A_t = d_t + gamma lambda A_(t+1)
 * </pre>
 *
 * The critic's target is A_t + V_t. If {@code whitened}, advantages are then normalized to mean 0 and standard
 * deviation 1 over the batch.
 *
 * <p>With a KL coefficient β, each r_t also includes its token's -β (log π - log π_ref), as in InstructGPT
 * (arXiv:2203.02155, equation 2) and TÜLU 3 (arXiv:2411.15124). With an initial critic, V is a frozen reward model's
 * score of the text before the token, plus the value head's output. So V starts out like a separate value model
 * initialized from the reward model, and the head learns the correction.
 *
 * <p>With {@code normalizedReturns}, V is fitted to each batch by {@link ValueScale}, and A_t and the critic's errors
 * are in standard deviations of the returns. The value head shares the policy's layers, so a value loss in the units of
 * large rewards would overwrite the policy.
 *
 * <p>Papers: GAE (arXiv:1506.02438, equation 16); PPO (arXiv:1707.06347, equation 11). A truncated completion is
 * treated as terminal, as in other LLM trainers.
 */
@Doc("Generalized advantage estimation (GAE). Requires an objective with a critic.")
public record GeneralizedAdvantage(
        @Default("1") @Doc("Discount factor per token, in (0, 1].")
        double gamma,

        @Default("1") @Doc("GAE lambda, in [0, 1]: 0 uses one-step TD errors, 1 uses Monte Carlo returns.")
        double lambda,

        @Default("true") @Doc("Whether to normalize advantages to mean 0 and standard deviation 1 over the batch.")
        boolean whitened,

        @Default("0") @Doc("Coefficient of the KL penalty in each token's reward, >= 0, in reward units per nat.")
        double klCoefficient,

        @Default("\"\"")
        @Doc("Reward channel of type model whose scores of partial completions initialize the critic; empty for"
                + " none. Its model must share the policy's tokenizer.")
        String initialCritic,

        @Default("true")
        @Doc("Whether to centre the returns on each turn's batch mean and scale them to standard deviation 1, so that"
                + " training does not depend on the scale of the rewards.")
        boolean normalizedReturns)
        implements CriticEstimator {
    private static final double EPSILON = 1e-8;

    public GeneralizedAdvantage {
        Check.that(gamma > 0 && gamma <= 1, "gamma", gamma, "must be in (0, 1]");
        Check.that(lambda >= 0 && lambda <= 1, "lambda", lambda, "must be in [0, 1]");
        Check.nonNegative("kl-coefficient", klCoefficient);
    }

    @Override
    public boolean usesReference() {
        return klCoefficient > 0;
    }

    @Override
    public boolean usesEntropy() {
        return false;
    }

    @Override
    public float[][] values(ScoredGroup group) {
        return CriticValues.of(group);
    }

    @Override
    public float[][] estimate(ScoredGroup group) {
        float[][] advantages = new float[group.rewards().length][];
        for (int index = 0; index < advantages.length; index++) {
            float[] values = group.group().completions().get(index).trace().values();
            double[] exact = advantages(group, index, token -> values[token]);
            advantages[index] = new float[exact.length];
            for (int token = 0; token < exact.length; token++) {
                advantages[index][token] = (float) exact[token];
            }
        }
        return advantages;
    }

    private double[] tokenRewards(Completion completion, double total) {
        double[] rewards = new double[completion.length()];
        double[] byTurn = completion.turnRewards();
        int[] ends = completion.trace().turnEnds();
        double rest = total;
        for (int turn = 0; turn < ends.length; turn++) {
            boolean isLast = turn + 1 == ends.length;
            rewards[ends[turn]] = isLast ? rest : (turn < byTurn.length ? byTurn[turn] : 0);
            rest -= rewards[ends[turn]];
        }
        if (usesReference()) {
            float[] logRatios = ReferenceLogRatios.of(completion);
            Arrays.setAll(rewards, token -> rewards[token] - klCoefficient * logRatios[token]);
        }
        return rewards;
    }

    /** Returns the discounted sum of a completion's rewards from each token on, [tokens]. */
    double[] monteCarloReturns(ScoredGroup group, int index) {
        return advantages(group, index, token -> 0, 1);
    }

    /** Returns a completion's advantages in reward units, given the value before each token, [tokens]. */
    double[] advantages(ScoredGroup group, int index, IntToDoubleFunction values) {
        return advantages(group, index, values, lambda);
    }

    private double[] advantages(ScoredGroup group, int index, IntToDoubleFunction values, double decay) {
        Completion completion = group.group().completions().get(index);
        double[] rewards = tokenRewards(completion, group.rewards()[index]);
        double[] advantages = new double[rewards.length];
        double next = 0;
        double nextValue = 0;
        for (int token = rewards.length - 1; token >= 0; token--) {
            if (completion.trace().trained()[token]) {
                double value = values.applyAsDouble(token);
                next = rewards[token] + gamma * nextValue - value + gamma * decay * next;
                nextValue = value;
                advantages[token] = next;
            }
        }
        return advantages;
    }

    @Override
    public float[][] returns(ScoredGroup group) {
        return plusValues(estimate(group), group);
    }

    /** Adds the critic's recorded outputs to advantages, in place. */
    static float[][] plusValues(float[][] advantages, ScoredGroup group) {
        for (int index = 0; index < advantages.length; index++) {
            float[] values = group.group().completions().get(index).trace().values();
            for (int token = 0; token < advantages[index].length; token++) {
                advantages[index][token] += values[token];
            }
        }
        return advantages;
    }

    @Override
    public AdvantageEstimator fittedTo(Batch batch, StepContext context) {
        AdvantageEstimator fitted =
                normalizedReturns ? new NormalizedGae(this, ValueScale.fittedTo((MappableBatch) batch, this)) : this;
        if (!whitened) {
            return fitted;
        }
        Moments all = batch.tokenMoments(fitted::estimate);
        return new Whitened(fitted, all.mean(), all.deviation() + EPSILON);
    }

    /** Normalizes the advantages with batch statistics, and leaves the critic's targets as they are. */
    private record Whitened(AdvantageEstimator of, double mean, double divisor) implements CriticEstimator {
        @Override
        public float[][] values(ScoredGroup group) {
            return CriticEstimator.valuesOf(of, group);
        }

        @Override
        public float[][] estimate(ScoredGroup group) {
            float[][] advantages = of.estimate(group);
            for (float[] tokens : advantages) {
                for (int token = 0; token < tokens.length; token++) {
                    tokens[token] = (float) ((tokens[token] - mean) / divisor);
                }
            }
            return advantages;
        }

        @Override
        public float[][] returns(ScoredGroup group) {
            return of.returns(group);
        }
    }
}
