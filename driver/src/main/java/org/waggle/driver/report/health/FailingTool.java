package org.waggle.driver.report.health;

import static org.waggle.common.episode.EpisodeMetrics.CALLS;
import static org.waggle.common.episode.EpisodeMetrics.FAILURE_RATE;
import static org.waggle.common.episode.EpisodeMetrics.INVALID;
import static org.waggle.common.episode.EpisodeMetrics.STEP;
import static org.waggle.common.episode.EpisodeMetrics.TOOLS;

import java.util.Map;
import java.util.Optional;
import org.waggle.common.warning.WarningKind;

/** Warns when nearly every call of a tool fails, for any reason, so that the policy learns to avoid the tool. */
record FailingTool(String name) implements Hint {
    static final String READ_CALLS =
            "; to read the calls, run: waggle rollouts RUN --width 0 \"SELECT tool_calls, observations FROM turns\"";

    static final double NEARLY_ALL = 0.9;
    private static final int MIN_CALLS = 2;

    /**
     * The number of tool calls over which the failure rate is measured. Steps are included, newest first, until they
     * total this many calls.
     */
    static final int ENOUGH_CALLS = 16;

    @Override
    public WarningKind kind() {
        return WarningKind.FAILING_TOOL;
    }

    @Override
    public Optional<String> seenIn(RecentMetrics recent) {
        double calls = 0;
        double failures = 0;
        for (Map<String, Double> step : recent.newestFirst()) {
            if (calls < ENOUGH_CALLS) {
                double episodes = step.getOrDefault("completions/count", 0.0);
                double own = step.getOrDefault(TOOLS + name + CALLS, 0.0) * episodes;
                // Invalid calls always fail, so they are compared with all calls.
                boolean isInvalid = name.equals(INVALID);
                calls += isInvalid ? step.getOrDefault("episodes/tool_calls", 0.0) * episodes : own;
                failures += isInvalid ? own : own * step.getOrDefault(TOOLS + name + FAILURE_RATE, 0.0);
            }
        }
        long count = Math.round(calls);
        long failed = Math.round(failures);
        return count >= MIN_CALLS && failed >= NEARLY_ALL * count
                ? Optional.of(symptom().formatted(failed, count) + ", so the policy trains on error messages")
                : Optional.empty();
    }

    @Override
    public String inRun(String text) {
        return text + READ_CALLS;
    }

    private String symptom() {
        return switch (name) {
            case STEP -> "the environment returned an error in %d of the last %d steps of its episodes";
            case INVALID -> "%d of the last %d tool calls are malformed or name no tool";
            default -> "the tool " + name.replace("%", "%%") + " failed on %d of its last %d calls";
        };
    }
}
