package org.waggle.testbeds.letter;

import org.waggle.common.data.Preference;
import org.waggle.common.data.Seed;

/** Labels pairs by the Bradley-Terry model, and flips some labels at random. */
final class Annotator {
    private Annotator() {}

    /**
     * Returns a labelled pair.
     *
     * @param logOdds log-odds that the first completion is preferred
     * @param noise probability of flipping the label, in [0, 1]
     */
    static Preference label(String first, String second, double logOdds, double noise, Seed seed) {
        boolean isFirstBetter = seed.at("label").uniform() < 1 / (1 + Math.exp(-logOdds));
        boolean isFlipped = seed.at("noise").uniform() < noise;
        return isFirstBetter == isFlipped ? new Preference(second, first) : new Preference(first, second);
    }
}
