package org.waggle.explore.nap;

import java.io.Serializable;
import java.util.List;
import java.util.stream.Stream;

/**
 * The evaluations of one optimization so far.
 *
 * @param points indices of candidates
 * @param values their values, scaled so that those of the source tasks span [0, 1]
 */
record EvaluationHistory(List<Integer> points, List<Double> values) implements Serializable {
    static final EvaluationHistory EMPTY = new EvaluationHistory(List.of(), List.of());

    EvaluationHistory with(int point, double value) {
        return new EvaluationHistory(
                Stream.concat(points.stream(), Stream.of(point)).toList(),
                Stream.concat(values.stream(), Stream.of(value)).toList());
    }

    /** Returns the best value; 0 if there is none. */
    double best() {
        return values.stream().mapToDouble(Double::doubleValue).max().orElse(0);
    }

    /** Returns a copy of the candidates' scores, with -∞ for the points that have already been evaluated. */
    double[] masked(double[] scores) {
        double[] masked = scores.clone();
        points.forEach(point -> masked[point] = Double.NEGATIVE_INFINITY);
        return masked;
    }
}
