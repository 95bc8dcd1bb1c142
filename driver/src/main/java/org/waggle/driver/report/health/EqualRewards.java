package org.waggle.driver.report.health;

import java.util.Optional;
import org.waggle.common.message.Term;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.warning.WarningKind;

/** Warns when rewards are equal within every group, so that no completion has an advantage. */
record EqualRewards() implements Hint {
    private static final String SHARE = "frac_reward_zero_std";
    private static final int STEPS = 5;

    @Override
    public WarningKind kind() {
        return WarningKind.EQUAL_REWARDS;
    }

    @Override
    public Optional<String> seenIn(RecentMetrics recent) {
        if (!recent.nowIs(SHARE, share -> share >= 1)) {
            return Optional.empty();
        }
        String remedy = recent.nowIs("reward/mean", mean -> mean == 0)
                ? "all scored 0, so check in the rollouts whether the reward misses right answers, or make the task easier"
                : "make the task easier or harder, or raise " + Term.KEY.of("group-size");
        return Optional.of("every group has equal rewards: nothing to learn from; " + remedy);
    }

    /** A run that learns from small batches has such a step now and then. */
    @Override
    public boolean isPassing(RecentMetrics recent) {
        return !recent.heldFor(Math.min(STEPS, recent.values(SHARE).size()), SHARE, share -> share >= 1);
    }

    /** Excludes groups of size 1, and phases with a critic, whose baseline does not come from the group. */
    @Override
    public boolean appliesTo(PhaseRecipe phase) {
        return phase.trains()
                && phase.completionsPerStep() != phase.problemsPerStep()
                && !phase.objective().trainsValueHead();
    }
}
