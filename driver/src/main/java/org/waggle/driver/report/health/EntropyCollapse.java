package org.waggle.driver.report.health;

import java.util.Optional;
import org.waggle.common.warning.WarningKind;

/**
 * Warns when an RL policy stops exploring: its entropy is below {@code floor}, or has dropped by more than {@code fall}
 * since the phase's first step. A policy that solves its task also has low entropy, so there is no warning while the
 * latest accuracy or the mean reward is at least {@code solved}.
 *
 * @param floor entropy in nats per token
 * @param fall a fraction of the initial entropy, in (0, 1)
 * @param solved accuracy or reward that counts as solved
 */
record EntropyCollapse(double floor, double fall, double solved) implements Hint {
    @Override
    public WarningKind kind() {
        return WarningKind.ENTROPY_COLLAPSE;
    }

    @Override
    public Optional<String> seenIn(RecentMetrics recent) {
        if (recent.now("reward/mean").isEmpty()
                || recent.nowIs("reward/mean", reward -> reward >= solved)
                || recent.newestAccuracy() >= solved) {
            return Optional.empty();
        }
        double first = recent.first("entropy").orElse(0);
        // A diffusion policy has no token entropies, and logs exactly 0 from its first step.
        if (recent.first("entropy").stream().anyMatch(entropy -> entropy == 0)) {
            return Optional.empty();
        }
        String remedy =
                "completions are losing diversity; lower the learning rate, add a KL penalty or raise the temperature";
        if (recent.nowIs("entropy", entropy -> entropy < floor)) {
            return Optional.of("entropy is near 0: " + remedy);
        }
        return recent.nowIs("entropy", entropy -> entropy < (1 - fall) * first)
                ? Optional.of("entropy has fallen by more than %.0f %% in this phase: ".formatted(100 * fall) + remedy)
                : Optional.empty();
    }
}
