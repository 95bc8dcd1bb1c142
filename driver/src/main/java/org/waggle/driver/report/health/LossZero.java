package org.waggle.driver.report.health;

import java.util.Optional;
import org.waggle.common.warning.WarningKind;

/**
 * Warns when both loss and gradient are exactly 0, so the model is not learning. A zero loss alone is normal: with
 * advantages that sum to 0 and ratios of 1, the gradient is still nonzero. {@link EqualRewards} covers equal rewards.
 */
record LossZero() implements Hint {
    @Override
    public WarningKind kind() {
        return WarningKind.ZERO_GRADIENT;
    }

    @Override
    public Optional<String> seenIn(RecentMetrics recent) {
        boolean still = recent.nowIs("loss", loss -> loss == 0)
                && recent.now("grad_norm").orElse(0) == 0;
        return still
                ? Optional.of(
                        "loss and gradient are 0, so the model is not learning; check the advantage, objective and loss mask")
                : Optional.empty();
    }

    @Override
    public boolean followsFrom(Hint other) {
        return other instanceof EqualRewards;
    }
}
