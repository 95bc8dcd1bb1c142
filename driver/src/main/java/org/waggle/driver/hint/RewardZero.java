package org.waggle.driver.hint;

import org.waggle.common.warning.TrainingWarning;
import org.waggle.common.warning.WarningKind;
import java.util.Optional;

/**
 * Warns when all rewards have been 0 for several steps.
 *
 * @param steps the number of consecutive steps, &gt;= 1
 */
record RewardZero(int steps) implements Hint {
    @Override
    public WarningKind kind() {
        return TrainingWarning.CONSTANT_REWARD;
    }

    @Override
    public Optional<String> seenIn(RecentMetrics recent) {
        return recent.heldFor(steps, "reward/mean", reward -> reward == 0)
                        && recent.now("reward/std").orElse(0) == 0
                ? Optional.of(("no completion was rewarded for %d steps: the task is too hard, or the reward cannot"
                                + " parse the answers; inspect the rollouts, and try a longer SFT warm-up or easier problems")
                        .formatted(steps))
                : Optional.empty();
    }
}
