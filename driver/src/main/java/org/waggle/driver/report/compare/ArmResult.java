package org.waggle.driver.report.compare;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.waggle.common.failure.RunException;
import org.waggle.driver.observe.metrics.MetricsLine;
import org.waggle.driver.train.rollout.StepMetrics;

/**
 * The results of running one arm with one seed.
 *
 * @param curve the metric at each evaluation from the end of the first phase on, by increasing samples; never empty
 * @param minutes wall time of the steps, including evaluations and checkpoints but not startup
 * @param columns additional metrics, in the order of the arms file; NaN for any that the run did not log
 */
public record ArmResult(String arm, long seed, List<Point> curve, double minutes, List<Double> columns) {
    private static final int LAST = 10;

    /**
     * One evaluation.
     *
     * @param samples completions generated for training so far
     * @param value the metric
     */
    public record Point(long samples, double value) {}

    public ArmResult {
        curve = List.copyOf(curve);
        columns = List.copyOf(columns);
        if (curve.isEmpty()) {
            throw RunException.input("Missing value: no evaluation of arm %s with seed %d", arm, seed);
        }
    }

    /**
     * Returns a run's learning curve. It starts at the last evaluation of the first phase, where arms usually part.
     * With only one phase, it starts at the first evaluation, which in a new run precedes all updates.
     *
     * @param lines the run's metrics, in step order
     * @param samples returns the number of completions that a step generated
     */
    public static List<Point> curve(List<MetricsLine> lines, String metric, ToLongFunction<MetricsLine> samples) {
        List<Point> points = new ArrayList<>();
        String warmUp = lines.isEmpty() ? "" : lines.get(0).phase();
        boolean phases = lines.stream().anyMatch(line -> !line.phase().equals(warmUp));
        long soFar = 0;
        for (MetricsLine line : lines) {
            soFar += samples.applyAsLong(line);
            if (line.number(metric).isPresent()) {
                if (phases && line.phase().equals(warmUp)) {
                    points.clear();
                }
                points.add(new Point(soFar, value(lines, line, metric)));
            }
        }
        return points;
    }

    /**
     * Returns a metric's value at a step. Pair accuracy is averaged over the whole phase, because the steps of a score
     * phase are equal batches of one evaluation.
     */
    private static double value(List<MetricsLine> lines, MetricsLine line, String metric) {
        Stream<MetricsLine> batches = metric.startsWith(StepMetrics.PAIR_ACCURACY)
                ? lines.stream().filter(other -> other.phase().equals(line.phase()))
                : Stream.of(line);
        return batches.flatMapToDouble(batch -> batch.number(metric).stream())
                .average()
                .orElseThrow();
    }

    /** Returns a metric's mean over the last ten steps that logged it, or NaN if none did. */
    public static double column(List<MetricsLine> lines, String name) {
        double[] values = lines.stream()
                .filter(line -> !line.isInitial())
                .flatMapToDouble(line -> line.number(name).stream())
                .toArray();
        return Arrays.stream(values, Math.max(0, values.length - LAST), values.length)
                .average()
                .orElse(Double.NaN);
    }

    /** The metric at the curve's first point. */
    public double before() {
        return curve.get(0).value();
    }

    /** The metric at the curve's last point. */
    public double after() {
        return curve.get(curve.size() - 1).value();
    }

    /** Completions generated for training. */
    public long samples() {
        return curve.get(curve.size() - 1).samples();
    }
}
