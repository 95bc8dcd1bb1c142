package org.waggle.curation.preference;

import java.io.Serializable;
import java.util.Map;

/** Decides whether to keep, soften, flip or drop a pair. */
interface Rule extends Serializable {
    Decision decide(Evidence pair);

    /** Returns the training targets of a pair that keeps the probability of its label, and has no score. */
    default Map<String, Double> unchanged(double probability) {
        return Map.of();
    }
}
