package org.waggle.driver.hint;

import java.util.Optional;

/**
 * A count that a method needs to be positive is 0, so the method has no effect.
 *
 * @param steps number of consecutive steps after which that is reported
 */
record StaysZero(String metric, int steps, String advice) implements Hint {
    static final StaysZero CRITIQUES = new StaysZero(
            "critiques/kept",
            1,
            "judge-sft needs responses with the correct verdict and in the format of the judge's key reasoning; see extra['critiques'] in the rollouts");
    static final StaysZero UNLABELLED_PAIRS = new StaysZero(
            "unlabelled_ratio",
            3,
            "meta-rm trains like reward-model; sample two different completions per prompt, or add rows with a chosen_probability of 0.5");
    static final StaysZero ORACLE_QUERIES =
            new StaysZero("oracle/queries", 2, "pr-lsvi learns nothing; lower its threshold or ridge");

    @Override
    public Optional<String> seenIn(RecentMetrics recent) {
        return recent.heldFor(steps, metric, count -> count == 0)
                ? Optional.of(metric + " is 0: " + advice)
                : Optional.empty();
    }
}
