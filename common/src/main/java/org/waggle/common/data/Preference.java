package org.waggle.common.data;

/**
 * A preference pair: two completions of one problem.
 *
 * @param chosen the preferred completion
 * @param rejected the other completion
 * @param probability soft label: the probability that the chosen one is better, in [0, 1]
 * @param margin how much higher a reward model should score the chosen one, at least 0
 */
public record Preference(String chosen, String rejected, double probability, double margin) {
    /** A pair without a margin. */
    public Preference(String chosen, String rejected, double probability) {
        this(chosen, rejected, probability, 0);
    }

    /** A pair with probability 1 and no margin. */
    public Preference(String chosen, String rejected) {
        this(chosen, rejected, 1);
    }
}
