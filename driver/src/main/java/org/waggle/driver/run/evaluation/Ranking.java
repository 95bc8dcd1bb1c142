package org.waggle.driver.run.evaluation;

import java.util.Arrays;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Measures how well a reward ranks one problem's answers, as in RewardMATH (arXiv:2410.01729). With scores r of correct
 * answers and w of wrong ones:
 *
 * <pre>
 * accuracy           = 1 if min r &gt; max w, else 0
 * accuracy_with_ties = 1 if min r ≥ max w, else 0
 * mrr                = 1 / (1 + number of w ≥ max r)
 * </pre>
 *
 * On a tie the wrong answer ranks first, so that a constant reward gets no credit for finding the correct one.
 *
 * @param right scores of the right answers, [right answers], at least one, finite
 * @param wrong scores of the wrong answers, [wrong answers], at least one, finite
 */
record Ranking(double[] right, double[] wrong) {
    /** Returns this problem's metrics by name, each in [0, 1], to be averaged over problems. */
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
