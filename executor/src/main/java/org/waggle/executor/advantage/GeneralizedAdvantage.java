package org.waggle.executor.advantage;

import java.util.Arrays;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Moments;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.data.TokenTrace;
import org.waggle.common.failure.Check;
import org.waggle.common.recipe.Later;
import org.waggle.common.spi.AdvantageEstimator;
import org.waggle.common.spi.Batch;
import org.waggle.common.spi.StepContext;
import org.waggle.executor.gradient.ReferenceLogRatios;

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

        @Later @Default("0") @Doc("Coefficient of the KL penalty in each token's reward, >= 0.")
        double klCoefficient,

        @Later
        @Default("\"\"")
        @Doc("Reward channel of type model whose scores of partial completions initialize the critic; empty for"
                + " none. Its model must share the policy's tokenizer.")
        String initialCritic)
        implements AdvantageEstimator {
    private static final double EPSILON = 1e-8;

    /** Validates the settings. */
    public GeneralizedAdvantage {
        Check.that(gamma > 0 && gamma <= 1, "gamma", gamma, "must be in (0, 1]");
        Check.that(lambda >= 0 && lambda <= 1, "lambda", lambda, "must be in [0, 1]");
        Check.that(
                klCoefficient >= 0 && Double.isFinite(klCoefficient), "kl-coefficient", klCoefficient, "must be >= 0");
    }

    /** GAE without a KL penalty or an initial critic. */
    public GeneralizedAdvantage(double gamma, double lambda, boolean whitened) {
        this(gamma, lambda, whitened, 0, "");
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
    public boolean usesCritic() {
        return true;
    }

    @Override
    public float[][] estimate(ScoredGroup group) {
        float[][] advantages = new float[group.rewards().length][];
        for (int index = 0; index < advantages.length; index++) {
            Completion completion = group.group().completions().get(index);
            advantages[index] = advantages(completion.trace(), tokenRewards(completion, group.rewards()[index]));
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

    private float[] advantages(TokenTrace trace, double[] rewards) {
        float[] values = trace.values();
        float[] advantages = new float[rewards.length];
        double next = 0;
        double nextValue = 0;
        for (int token = rewards.length - 1; token >= 0; token--) {
            if (trace.trained()[token]) {
                next = rewards[token] + gamma * nextValue - values[token] + gamma * lambda * next;
                nextValue = values[token];
                advantages[token] = (float) next;
            }
        }
        return advantages;
    }

    @Override
    public float[][] returns(ScoredGroup group) {
        float[][] returns = estimate(group);
        for (int index = 0; index < returns.length; index++) {
            float[] values = group.group().completions().get(index).trace().values();
            for (int token = 0; token < returns[index].length; token++) {
                returns[index][token] += values[token];
            }
        }
        return returns;
    }

    @Override
    public AdvantageEstimator fittedTo(Batch batch, StepContext context) {
        if (!whitened) {
            return this;
        }
        Moments all = batch.tokenMoments(this::estimate);
        return new Whitened(this, all.mean(), all.deviation() + EPSILON);
    }

    /** Normalizes the advantages with batch statistics. The critic's targets are not normalized. */
    private record Whitened(GeneralizedAdvantage of, double mean, double divisor) implements AdvantageEstimator {
        @Override
        public boolean usesCritic() {
            return true;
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
