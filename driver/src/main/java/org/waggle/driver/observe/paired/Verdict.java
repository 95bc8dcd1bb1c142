package org.waggle.driver.observe.paired;

import com.fasterxml.jackson.annotation.JsonValue;

/** Whether a metric, of which more is better, differs between two models by more than the noise. */
public enum Verdict {
    BETTER("better"),
    WORSE("worse"),
    UNCLEAR("no clear change");

    private final String words;

    Verdict(String words) {
        this.words = words;
    }

    /** Returns the verdict as it is printed. */
    @JsonValue
    public String words() {
        return words;
    }

    /** Judges a change, with a level: the probability of a false verdict between equally good models. */
    static Verdict of(PairedChange change, double level) {
        if (change.probability() > level) {
            return UNCLEAR;
        }
        return change.size() > 0 ? BETTER : WORSE;
    }
}
