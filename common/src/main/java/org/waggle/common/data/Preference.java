package org.waggle.common.data;

/**
 * Two replies to one problem, of which one is better.
 *
 * @param chosen text of the better one
 * @param rejected text of the worse one
 * @param probability that it is really so, in [0, 1]; 1 for certain
 * @param margin by how much a reward model should score the better one higher, >= 0
 */
public record Preference(String chosen, String rejected, double probability, double margin) {
    /** A pair without a margin. */
    public Preference(String chosen, String rejected, double probability) {
        this(chosen, rejected, probability, 0);
    }

    /** A pair that nobody doubts. */
    public Preference(String chosen, String rejected) {
        this(chosen, rejected, 1);
    }
}
