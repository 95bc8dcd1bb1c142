package org.waggle.integration;

import java.util.Comparator;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;
import org.apache.spark.sql.Row;

/**
 * How well a score finds the pairs that a reward model ranks wrongly.
 *
 * @param pairs rows of {@code rollout_pairs} with correct labels
 */
record Misranked(List<Row> pairs) {
    static ToDoubleFunction<Row> column(String name) {
        return pair -> pair.<Double>getAs(name);
    }

    static double smallMargin(Row pair) {
        return -Math.abs(pair.<Double>getAs("margin"));
    }

    private static boolean isWrong(Row pair) {
        return pair.<Double>getAs("margin") <= 0;
    }

    double accuracy() {
        return 1 - (double) pairs.stream().filter(Misranked::isWrong).count() / pairs.size();
    }

    /** Returns the probability that a misranked pair has a higher score than a correctly ranked one. */
    double auroc(ToDoubleFunction<Row> score) {
        return auroc(score, 1);
    }

    /** The same, comparing only within strata of similar absolute margin; 0.5 if the score adds nothing to it. */
    double auroc(ToDoubleFunction<Row> score, int strata) {
        List<Row> sorted = pairs.stream()
                .sorted(Comparator.comparingDouble(Misranked::smallMargin))
                .toList();
        double wins = 0;
        long comparisons = 0;
        for (int i = 0; i < strata; i++) {
            List<Row> stratum = sorted.subList(i * sorted.size() / strata, (i + 1) * sorted.size() / strata);
            double[] right = stratum.stream()
                    .filter(pair -> !isWrong(pair))
                    .mapToDouble(score)
                    .toArray();
            for (double wrong : stratum.stream()
                    .filter(Misranked::isWrong)
                    .mapToDouble(score)
                    .toArray()) {
                wins += DoubleStream.of(right)
                        .map(other -> (1 + Math.signum(wrong - other)) / 2)
                        .sum();
                comparisons += right.length;
            }
        }
        return wins / comparisons;
    }
}
