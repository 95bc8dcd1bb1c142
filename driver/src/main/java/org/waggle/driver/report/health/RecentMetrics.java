package org.waggle.driver.report.health;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.DoubleSummaryStatistics;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.function.DoublePredicate;
import org.waggle.driver.observe.metrics.Accuracy;
import org.waggle.driver.observe.metrics.CodeVersion;
import org.waggle.driver.observe.metrics.MetricsLine;

/** The first and the most recent metrics lines of one phase of one node. */
final class RecentMetrics {
    private static final int LENGTH = 32;

    private final MetricsLine first;
    private final Deque<MetricsLine> latest = new ArrayDeque<>();
    private final List<Validated> validations = new ArrayList<>();
    private final Set<String> changed = new HashSet<>();
    private DoubleSummaryStatistics losses = new DoubleSummaryStatistics();
    private double skipped;

    /** A validation loss, and the mean training loss of the steps since the previous validation. */
    record Validated(int step, double loss, double trainingLoss) {}

    RecentMetrics(MetricsLine first) {
        this.first = first;
        add(first);
    }

    /** Returns all validations of the phase, oldest first. */
    List<Validated> validations() {
        return Collections.unmodifiableList(validations);
    }

    /** Returns how many held-out rows the phase's validation skips. */
    double skipped() {
        return skipped;
    }

    void add(MetricsLine line) {
        line.number("loss").ifPresent(losses);
        line.number(MetricsLine.VALIDATION_LOSS).ifPresent(loss -> {
            validations.add(new Validated(line.step(), loss, losses.getAverage()));
            losses = new DoubleSummaryStatistics();
        });
        skipped = line.number("eval/skipped").orElse(skipped);
        line.numbers().forEach((name, value) -> {
            if (!areSame(value, first.number(name).orElse(value))) {
                changed.add(name);
            }
        });
        latest.add(line);
        if (latest.size() > LENGTH) {
            latest.removeFirst();
        }
    }

    /** Returns whether two values differ at most by the rounding of a mean. */
    static boolean areSame(double one, double other) {
        return Math.abs(one - other) <= 1e-12 * Math.max(1, Math.abs(one));
    }

    /** Returns whether a metric has ever differed from its value at the phase's first step. */
    boolean hasChanged(String name) {
        return changed.contains(name);
    }

    /** Returns whether a line is of the same phase, and was scored by the same code. */
    boolean isContinuedBy(MetricsLine line) {
        return phase().equals(line.phase()) && CodeVersion.of(first).hasScored(line);
    }

    String phase() {
        return first.phase();
    }

    /** Returns a metric's value at the phase's first step. */
    OptionalDouble first(String name) {
        return first.number(name);
    }

    /** Returns a metric's value at the latest step. */
    OptionalDouble now(String name) {
        return latest.getLast().number(name);
    }

    /** Returns all metrics of the latest step. */
    Map<String, Double> now() {
        return latest.getLast().numbers();
    }

    /** Returns the metrics of the recent steps, newest first. */
    List<Map<String, Double>> newestFirst() {
        List<Map<String, Double>> steps = new ArrayList<>();
        latest.descendingIterator().forEachRemaining(line -> steps.add(line.numbers()));
        return steps;
    }

    /** The newest held-out accuracy among the latest steps; 0 if there was no evaluation. */
    double newestAccuracy() {
        return latest.stream()
                .flatMap(line -> line.accuracy().stream())
                .reduce((earlier, later) -> later)
                .map(Accuracy::value)
                .orElse(0.0);
    }

    /** Returns whether the latest step logged the metric and its value passes the test. */
    boolean nowIs(String name, DoublePredicate test) {
        OptionalDouble now = now(name);
        return now.isPresent() && test.test(now.getAsDouble());
    }

    /**
     * Returns whether the metric has at least {@code steps} recent values, and the last {@code steps} all pass the
     * test.
     */
    boolean heldFor(int steps, String name, DoublePredicate test) {
        List<Double> values = values(name);
        return latest.size() >= steps
                && values.size() >= steps
                && values.subList(values.size() - steps, values.size()).stream()
                        .mapToDouble(Double::doubleValue)
                        .allMatch(test);
    }

    /** Returns a metric's recent values, oldest first, skipping steps that did not log it. */
    List<Double> values(String name) {
        List<Double> values = new ArrayList<>();
        latest.forEach(line -> line.number(name).ifPresent(values::add));
        return values;
    }
}
