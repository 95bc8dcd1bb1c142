package org.waggle.driver.report.compare;

import java.util.List;
import java.util.Optional;
import java.util.function.ToDoubleFunction;

/**
 * The results of one arm across all seeds.
 *
 * @param results the arm's runs, sorted by seed
 * @param difference this arm's final metric minus the first arm's, paired by seed and averaged over the seeds that both
 *     have; empty for the first arm
 */
public record ArmSummary(String arm, List<ArmResult> results, Optional<Mean> difference) {
    /**
     * One point of the mean learning curve.
     *
     * @param samples completions generated for training so far
     * @param mean the metric averaged over seeds, interpolated linearly between evaluations
     */
    public record CurvePoint(double samples, Mean mean) {}

    public ArmSummary {
        results = List.copyOf(results);
    }

    /** Returns the metric's mean at the start of the learning curves. */
    public Mean before() {
        return mean(ArmResult::before);
    }

    /** Returns the metric's mean at the end of the learning curves. */
    public Mean after() {
        return mean(ArmResult::after);
    }

    /** Mean number of completions generated for training. */
    public Mean samples() {
        return mean(ArmResult::samples);
    }

    /** Mean wall time in minutes. */
    public Mean minutes() {
        return mean(ArmResult::minutes);
    }

    /** Returns the mean of the additional metric at the given index. */
    public Mean column(int index) {
        return mean(run -> run.columns().get(index));
    }

    /**
     * Returns the mean learning curve, with a point wherever any run evaluated within the range that all runs cover.
     */
    public List<CurvePoint> curve() {
        double first = results.stream()
                .mapToDouble(run -> run.curve().get(0).samples())
                .max()
                .orElse(0);
        double last = results.stream().mapToDouble(ArmResult::samples).min().orElse(0);
        return results.stream()
                .flatMap(run -> run.curve().stream())
                .mapToDouble(ArmResult.Point::samples)
                .filter(samples -> samples >= first && samples <= last)
                .sorted()
                .distinct()
                .mapToObj(place -> new CurvePoint(place, mean(run -> value(run, place))))
                .toList();
    }

    private Mean mean(ToDoubleFunction<ArmResult> value) {
        return Mean.of(results.stream().mapToDouble(value).toArray());
    }

    private static double value(ArmResult run, double samples) {
        ArmResult.Point left = run.curve().get(0);
        for (ArmResult.Point right : run.curve()) {
            if (right.samples() == samples) {
                return right.value();
            }
            if (right.samples() > samples) {
                double share = (samples - left.samples()) / (right.samples() - left.samples());
                return left.value() + share * (right.value() - left.value());
            }
            left = right;
        }
        return left.value();
    }
}
