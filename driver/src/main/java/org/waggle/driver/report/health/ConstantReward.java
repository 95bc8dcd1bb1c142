package org.waggle.driver.report.health;

import java.util.Optional;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.Verifier;
import org.waggle.common.warning.WarningKind;
import org.waggle.driver.observe.metrics.NumberText;
import org.waggle.executor.score.reward.Finished;
import org.waggle.executor.score.reward.Length;

/**
 * Warns when a reward channel gives all completions the same score for several steps. A channel that has varied before
 * may just have been learned, so it is reported only if no completion gets any reward.
 *
 * @param phase the name of the phase that it watches
 * @param steps the number of consecutive steps, &gt;= 1
 * @param best the score at which the channel is satisfied rather than stuck; infinite if that is unknown
 */
record ConstantReward(String phase, String channel, int steps, double best) implements Hint {
    /** Watches a channel for 5 steps, or for all of a phase that has 3 or 4. */
    static ConstantReward of(PhaseRecipe phase, String channel, Reward reward) {
        return new ConstantReward(phase.name(), channel, Math.max(3, Math.min(5, phase.steps())), best(reward));
    }

    private static double best(Reward reward) {
        if (reward instanceof Verifier || reward instanceof Finished) {
            return 1;
        }
        return reward instanceof Length ? 0 : Double.POSITIVE_INFINITY;
    }

    @Override
    public WarningKind kind() {
        return WarningKind.CONSTANT_REWARD;
    }

    @Override
    public boolean appliesTo(PhaseRecipe other) {
        return other.name().equals(phase);
    }

    @Override
    public Optional<String> seenIn(RecentMetrics recent) {
        String mean = "reward/" + channel;
        String spread = "reward_std/" + channel;
        double score = recent.now(mean).orElse(best);
        boolean isConstant = recent.heldFor(steps, mean, value -> RecentMetrics.areSame(value, score))
                && recent.newestFirst().stream()
                        .limit(steps)
                        .allMatch(step -> RecentMetrics.areSame(step.getOrDefault(spread, 0.0), 0));
        boolean hasVaried = recent.hasChanged(mean) || recent.hasChanged(spread);
        boolean isUnrewarded = recent.heldFor(steps, "reward/mean", reward -> reward == 0);
        return isConstant && score < best && (!hasVaried || isUnrewarded)
                ? Optional.of(("the reward %s gave every completion %s for %d steps, so it teaches nothing: it cannot"
                                + " parse the completions, or the task is too hard or too easy; inspect the rollouts")
                        .formatted(channel, NumberText.compact(score), steps))
                : Optional.empty();
    }
}
