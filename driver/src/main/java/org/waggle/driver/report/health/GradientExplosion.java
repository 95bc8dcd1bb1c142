package org.waggle.driver.report.health;

import java.util.List;
import java.util.Optional;
import org.waggle.common.message.Term;
import org.waggle.common.warning.WarningKind;

/**
 * Warns when the gradient norm is not finite, or exceeds {@code factor} times its median over the phase's recent steps.
 *
 * @param factor &gt; 1
 * @param least the number of earlier steps required for a meaningful median
 */
record GradientExplosion(double factor, int least) implements Hint {
    private static final String NAME = "grad_norm";

    @Override
    public WarningKind kind() {
        return WarningKind.GRADIENT_EXPLOSION;
    }

    @Override
    public Optional<String> seenIn(RecentMetrics recent) {
        if (recent.nowIs(NAME, norm -> !Double.isFinite(norm))) {
            return Optional.of("the gradient is not finite, which would corrupt the weights; lower the learning rate,"
                    + " and check for NaN or infinite rewards and advantages");
        }
        List<Double> norms = recent.values(NAME);
        if (recent.now(NAME).isEmpty() || norms.size() <= least) {
            return Optional.empty();
        }
        double median = median(norms.subList(0, norms.size() - 1));
        return median > 0 && recent.nowIs(NAME, norm -> norm > factor * median)
                ? Optional.of(("the gradient norm grew more than %.0f times: training may diverge; lower the"
                                + " learning rate or " + Term.KEY.of("clip-norm"))
                        .formatted(factor))
                : Optional.empty();
    }

    private static double median(List<Double> values) {
        List<Double> sorted = values.stream().sorted().toList();
        int middle = sorted.size() / 2;
        return sorted.size() % 2 == 1 ? sorted.get(middle) : (sorted.get(middle - 1) + sorted.get(middle)) / 2;
    }
}
