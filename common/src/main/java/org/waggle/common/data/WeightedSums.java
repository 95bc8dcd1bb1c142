package org.waggle.common.data;

import java.io.Serializable;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Accumulates weighted means and maxima, so that partial results can be merged in order.
 *
 * @param sums name of a mean → {weighted sum, weight}
 * @param maxima name of a maximum → the largest value so far
 */
public record WeightedSums(SortedMap<String, double[]> sums, SortedMap<String, Double> maxima) implements Serializable {
    /** Creates an empty accumulator. */
    public WeightedSums() {
        this(new TreeMap<>(), new TreeMap<>());
    }

    /** Adds {@code sum} to the numerator of the named mean, and {@code weight} to its denominator. */
    public WeightedSums add(String name, double sum, double weight) {
        double[] entry = sums.computeIfAbsent(name, key -> new double[2]);
        entry[0] += sum;
        entry[1] += weight;
        return this;
    }

    /** Adds a value to one maximum. */
    public WeightedSums max(String name, double value) {
        maxima.merge(name, value, Math::max);
        return this;
    }

    /** Merges another accumulator's sums and maxima into this one. */
    public WeightedSums add(WeightedSums other) {
        other.maxima.forEach(this::max);
        other.sums.forEach((name, entry) -> add(name, entry[0], entry[1]));
        return this;
    }

    /** Returns the weighted means by name, omitting those whose total weight is 0. */
    public SortedMap<String, Double> means() {
        SortedMap<String, Double> means = new TreeMap<>();
        sums.forEach((name, entry) -> {
            if (entry[1] != 0) {
                means.put(name, entry[0] / entry[1]);
            }
        });
        return means;
    }
}
