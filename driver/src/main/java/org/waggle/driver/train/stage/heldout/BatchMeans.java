package org.waggle.driver.train.stage.heldout;

import java.io.Serializable;
import java.util.SortedMap;
import java.util.TreeMap;

/** Weighted means over batches and their standard errors. Only the loss is also kept for each batch. */
public final class BatchMeans implements Serializable {
    private static final long serialVersionUID = 1;

    static final String LOSS = "loss";

    private final SortedMap<String, Sums> sums = new TreeMap<>();
    private final SortedMap<Long, Double> losses = new TreeMap<>();

    /** The number of batches and their sums of w, w x and w x², where w is a batch's weight and x is its value. */
    private record Sums(long batches, double weight, double values, double squares) implements Serializable {
        Sums plus(Sums other) {
            return new Sums(
                    batches + other.batches, weight + other.weight, values + other.values, squares + other.squares);
        }

        Measurement measurement(SortedMap<Long, Double> rows) {
            double mean = values / weight;
            double variance = Math.max(0, squares / weight - mean * mean);
            return new Measurement(mean, batches < 2 ? 0 : Math.sqrt(variance / (batches - 1)), rows);
        }
    }

    /** Adds one batch's value of a metric, with a positive weight. */
    public void add(String metric, double value, double weight) {
        sums.merge(metric, new Sums(1, weight, weight * value, weight * value * value), Sums::plus);
    }

    /** Adds the loss of a batch of so many examples, given the index of its first. */
    void addLoss(long first, double loss, double examples) {
        add(LOSS, loss, examples);
        losses.put(first, loss);
    }

    void add(BatchMeans other) {
        losses.putAll(other.losses);
        other.sums.forEach((metric, more) -> sums.merge(metric, more, Sums::plus));
    }

    /** Returns the total weight of a metric; 0 if no batch had it. */
    double weight(String metric) {
        Sums found = sums.get(metric);
        return found == null ? 0 : found.weight();
    }

    /** Returns each metric's mean and standard error. */
    public SortedMap<String, Measurement> measurements() {
        SortedMap<String, Measurement> measured = new TreeMap<>();
        sums.forEach((metric, each) ->
                measured.put(metric, each.measurement(metric.equals(LOSS) ? losses : new TreeMap<>())));
        return measured;
    }
}
