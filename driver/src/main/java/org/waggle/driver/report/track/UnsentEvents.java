package org.waggle.driver.report.track;

import java.util.Collection;
import java.util.IntSummaryStatistics;
import java.util.LinkedHashSet;
import java.util.Set;

/** Describes the events that a tracker has not received. */
final class UnsentEvents {
    private UnsentEvents() {}

    /**
     * Returns a summary of the unsent events for the user, such as {@code steps 12 to 40, samples, the model}; empty if
     * there are none.
     */
    static String text(Collection<TrackerEvent> events) {
        Set<String> parts = new LinkedHashSet<>();
        IntSummaryStatistics steps = events.stream()
                .filter(TrackerEvent.Metrics.class::isInstance)
                .mapToInt(event -> ((TrackerEvent.Metrics) event).step().number())
                .summaryStatistics();
        if (steps.getCount() > 0) {
            parts.add(
                    steps.getCount() == 1
                            ? "step " + steps.getMin()
                            : "steps %d to %d".formatted(steps.getMin(), steps.getMax()));
        }
        for (TrackerEvent event : events) {
            if (event instanceof TrackerEvent.Samples) {
                parts.add("samples");
            } else if (event instanceof TrackerEvent.Model) {
                parts.add("the model");
            } else if (event instanceof TrackerEvent.End) {
                parts.add("the final status");
            }
        }
        return String.join(", ", parts);
    }
}
