package org.waggle.driver.report.health;

import java.util.Optional;
import org.waggle.common.warning.WarningKind;

/** Warns when training skips completions because a reward failed or none applied. */
record DroppedSamples() implements Hint {
    @Override
    public WarningKind kind() {
        return WarningKind.DROPPED_COMPLETIONS;
    }

    @Override
    public Optional<String> seenIn(RecentMetrics recent) {
        double dropped = recent.now("reward/dropped").orElse(0);
        return dropped > 0
                ? Optional.of(
                        ("%.0f completions are skipped because a reward failed or none applied; for details, run: waggle"
                                        + " rollouts RUN --width 0 \"SELECT extra['reward_failure'] FROM rollouts WHERE isnan(reward)\"")
                                .formatted(dropped))
                : Optional.empty();
    }
}
