package org.waggle.driver.evaluation;

import java.util.Arrays;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * How a judge ranks the answers of one problem, as RewardMATH measures it (arXiv:2410.01729). With the scores r of
 * right and w of wrong answers:
 *
 * <pre>
 * accuracy           = 1 if min r &gt; max w, else 0
 * accuracy_with_ties = 1 if min r ≥ max w, else 0
 * mrr                = 1 / (1 + number of w ≥ max r)
 * </pre>
 *
 * A judge that says the same of all answers has found no right one: on equal scores the wrong answer ranks first.
 *
 * @param right scores of the right answers, [right answers], at least one, finite
 * @param wrong scores of the wrong answers, [wrong answers], at least one, finite
 */
record Ranking(double[] right, double[] wrong) {
    /** Metric → value, in [0, 1]; their means over problems are the judge's. */
    SortedMap<String, Double> metrics() {
        double worstRight = Arrays.stream(right).min().orElseThrow();
        double bestRight = Arrays.stream(right).max().orElseThrow();
        double bestWrong = Arrays.stream(wrong).max().orElseThrow();
        long before = Arrays.stream(wrong).filter(score -> score >= bestRight).count();
        SortedMap<String, Double> metrics = new TreeMap<>();
        metrics.put("accuracy", worstRight > bestWrong ? 1.0 : 0.0);
        metrics.put("accuracy_with_ties", worstRight >= bestWrong ? 1.0 : 0.0);
        metrics.put("mrr", 1.0 / (1 + before));
        return metrics;
    }
}
