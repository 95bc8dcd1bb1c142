package org.waggle.driver.report.health;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.waggle.common.message.Term;
import org.waggle.common.warning.WarningKind;

/** Warns when an evaluation excludes completions because a reward failed on them. */
record DroppedMeasurements() implements Hint {
    private static final Pattern NAME = Pattern.compile("eval/(.+)/dropped");

    @Override
    public WarningKind kind() {
        return WarningKind.DROPPED_EVALUATION_COMPLETIONS;
    }

    @Override
    public Optional<String> seenIn(RecentMetrics recent) {
        return recent.now().entrySet().stream()
                .flatMap(metric -> message(metric.getKey(), metric.getValue()).stream())
                .findFirst();
    }

    private static Optional<String> message(String metric, double dropped) {
        Matcher evaluator = NAME.matcher(metric);
        return evaluator.matches()
                ? Optional.of(
                        "a reward failed on %.0f completions of evaluator %s, which excludes them; set %s: stop to see the error"
                                .formatted(dropped, evaluator.group(1), Term.KEY.of("failed-rewards")))
                : Optional.empty();
    }
}
