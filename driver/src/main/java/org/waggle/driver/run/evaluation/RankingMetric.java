package org.waggle.driver.run.evaluation;

import java.util.SortedMap;
import org.waggle.driver.train.stage.heldout.Measurement;

/** An additional metric of {@link RankedAnswers}, which accumulates the problems of one file. */
public interface RankingMetric {
    /**
     * Adds a problem. Its completions may be all correct or all incorrect.
     *
     * @param scores [completions]; -∞ for an unscored one
     * @param right whether each is correct, [completions]
     */
    void add(double[] scores, boolean[] right);

    /** Returns the values over all added problems, by metric name. */
    SortedMap<String, Measurement> measured();
}
