package org.waggle.driver.run.series;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.waggle.driver.observe.paired.HeldOutRow;

/**
 * One metric of the promoted model and of a run's, on the same held-out rows.
 *
 * @param metric {@link #LOSS}, or EVALUATOR/METRIC
 * @param before the promoted model's
 * @param after the run's
 */
record Scores(String metric, OfModel before, OfModel after) {
    /** The validation loss, which is the only metric of which less is better. */
    static final String LOSS = "loss";

    /**
     * One model's values.
     *
     * @param mean NaN without rows
     * @param rows each has an id that stands for its content in any run
     */
    record OfModel(double mean, SortedMap<HeldOutRow, Double> rows) {}

    /** Returns 1 if more is better, and else -1. */
    int sign() {
        return metric.equals(LOSS) ? -1 : 1;
    }

    /** Returns by how much the run's model is better on each row that both were measured on. */
    SortedMap<HeldOutRow, Double> gains() {
        SortedMap<HeldOutRow, Double> gains = new TreeMap<>();
        for (Map.Entry<HeldOutRow, Double> row : after.rows().entrySet()) {
            Double earlier = before.rows().get(row.getKey());
            if (earlier != null) {
                gains.put(row.getKey(), sign() * (row.getValue() - earlier));
            }
        }
        return gains;
    }
}
