package org.waggle.driver.metrics;

import java.util.List;
import java.util.Optional;

/**
 * The held-out score ({@link MetricsLine#heldOutScore}) before and after reinforcement learning, or up to the latest
 * evaluation.
 *
 * @param before the last evaluation of the first phase or, in a single-phase run, the first evaluation
 * @param after the last evaluation of the run
 */
public record ScoreChange(Point before, Point after) {
    /**
     * The result of one evaluation.
     *
     * @param step the global step after which it ran
     * @param phase the name of that step's phase
     */
    public record Point(int step, String phase, Accuracy accuracy) {
        /** Returns text such as {@code 0.47 ± 0.03 at step 60 (sft)}. */
        public String text() {
            return accuracy.text() + " at step " + step + " (" + phase + ")";
        }
    }

    /**
     * The outcome of a run, or of its first node if it has several; empty if there are fewer than two evaluations.
     *
     * @param lines all lines of the run, in order
     */
    public static Optional<ScoreChange> of(List<MetricsLine> lines) {
        List<Point> points = lines.stream()
                .filter(line -> line.node().equals(lines.get(0).node()))
                .flatMap(line -> line.heldOutScore().map(found -> new Point(line.step(), line.phase(), found)).stream())
                .toList();
        if (points.size() < 2) {
            return Optional.empty();
        }
        Point last = points.get(points.size() - 1);
        String firstPhase = lines.get(0).phase();
        Point before = points.stream()
                .filter(point -> point.phase().equals(firstPhase))
                .reduce((earlier, later) -> later)
                .filter(point -> point.step() < last.step())
                .orElse(points.get(0));
        return Optional.of(new ScoreChange(before, last));
    }
}
