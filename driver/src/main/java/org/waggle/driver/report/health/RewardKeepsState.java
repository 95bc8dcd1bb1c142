package org.waggle.driver.report.health;

import java.util.Optional;
import java.util.stream.Stream;
import org.waggle.common.warning.WarningKind;

/** Warns that a reward function on the executors changes a variable, of which each of its processes has a copy. */
record RewardKeepsState(String function, String variable) implements Hint {
    /** The worker logs this, followed by FUNCTION/VARIABLE. */
    private static final String METRIC = "differs_from_trl/reward_state/";

    /** Returns a hint for each variable that the latest step changed. */
    static Stream<Hint> of(RecentMetrics recent) {
        return recent.now().keySet().stream()
                .filter(metric -> metric.startsWith(METRIC))
                .map(metric -> metric.substring(METRIC.length()).split("/", 2))
                .filter(names -> names.length == 2)
                .map(names -> new RewardKeepsState(names[0], names[1]));
    }

    @Override
    public WarningKind kind() {
        return WarningKind.REWARD_KEEPS_STATE;
    }

    @Override
    public Optional<String> seenIn(RecentMetrics recent) {
        return recent.now(METRIC + function + "/" + variable).stream()
                .boxed()
                .findFirst()
                .map(any -> ("the reward function %s changes the variable %s, but only in its own process on each"
                                + " executor, so a script does not see that and no checkpoint has it; from Python, set"
                                + " reward_process=\"script\", or record values with log_extra and log_metric")
                        .formatted(function, variable));
    }
}
