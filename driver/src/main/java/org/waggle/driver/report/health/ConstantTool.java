package org.waggle.driver.report.health;

import java.util.Map;
import java.util.Optional;
import org.waggle.common.episode.EpisodeMetrics;
import org.waggle.common.episode.RepeatedResults;
import org.waggle.common.warning.WarningKind;

/**
 * Warns when a tool's result does not depend on its arguments, as when the tool returns an error message as a normal
 * result.
 */
record ConstantTool(String name) implements Hint {
    private static final int MIN_CALLS = 4;

    @Override
    public WarningKind kind() {
        return WarningKind.CONSTANT_TOOL;
    }

    @Override
    public Optional<String> seenIn(RecentMetrics recent) {
        String tool = EpisodeMetrics.TOOLS + name;
        long calls = 0;
        long same = 0;
        for (Map<String, Double> step : recent.newestFirst()) {
            if (calls < FailingTool.ENOUGH_CALLS) {
                double distinct = step.getOrDefault(tool + RepeatedResults.DISTINCT_CALLS, 0.0);
                calls += Math.round(distinct);
                same += Math.round(distinct * step.getOrDefault(tool + RepeatedResults.SAME_RESULT_RATE, 0.0));
            }
        }
        return calls >= MIN_CALLS && same >= FailingTool.NEARLY_ALL * calls
                ? Optional.of(("the tool %s gave essentially the same result to %d of its last %d calls with different"
                                + " arguments, so it is probably failing, unless it only confirms an action")
                        .formatted(name, same, calls))
                : Optional.empty();
    }

    @Override
    public boolean followsFrom(Hint other) {
        return other.equals(new FailingTool(name));
    }

    @Override
    public String inRun(String text) {
        return text + FailingTool.READ_CALLS;
    }
}
