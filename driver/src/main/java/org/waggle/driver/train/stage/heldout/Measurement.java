package org.waggle.driver.train.stage.heldout;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * A mean over problems and its standard error.
 *
 * @param standardError sample standard deviation divided by the square root of the number of problems; 0 for one
 *     problem
 * @param rows the values behind the mean, to pair two models by: each problem's by its index, or each batch's loss by
 *     that of its first example. A mean of means has none
 */
public record Measurement(double mean, double standardError, SortedMap<Long, Double> rows) {
    /** Creates a measurement without its rows. */
    public Measurement(double mean, double standardError) {
        this(mean, standardError, Collections.emptySortedMap());
    }

    /**
     * Averages each metric over the problems that report it.
     *
     * @param problems metrics of each problem, in a fixed order because it affects rounding
     */
    public static SortedMap<String, Measurement> over(List<? extends SortedMap<String, Double>> problems) {
        return over(problems, metric -> false);
    }

    /** As {@link #over(List)}, with the geometric mean for the given metrics. */
    static SortedMap<String, Measurement> over(
            List<? extends SortedMap<String, Double>> problems, Predicate<String> isGeometric) {
        SortedMap<String, SortedMap<Long, Double>> values = new TreeMap<>();
        for (int problem = 0; problem < problems.size(); problem++) {
            long index = problem;
            problems.get(problem)
                    .forEach((name, value) ->
                            values.computeIfAbsent(name, key -> new TreeMap<>()).put(index, value));
        }
        SortedMap<String, Measurement> measurements = new TreeMap<>();
        values.forEach((name, rows) -> {
            List<Double> each = List.copyOf(rows.values());
            Measurement all = isGeometric.test(name) ? geometric(each) : of(each);
            measurements.put(name, new Measurement(all.mean, all.standardError, rows));
        });
        return measurements;
    }

    /**
     * Averages each metric over the nodes that report it. Nodes are evaluated on the same problems, but their errors
     * are treated as independent.
     */
    public static SortedMap<String, Measurement> mean(List<? extends SortedMap<String, Measurement>> nodes) {
        SortedMap<String, List<Measurement>> each = new TreeMap<>();
        nodes.forEach(node -> node.forEach((name, measured) ->
                each.computeIfAbsent(name, key -> new ArrayList<>()).add(measured)));
        SortedMap<String, Measurement> means = new TreeMap<>();
        each.forEach((name, measured) -> means.put(name, mean(measured)));
        return means;
    }

    private static Measurement mean(Collection<Measurement> nodes) {
        double sum = 0;
        double squares = 0;
        for (Measurement node : nodes) {
            sum += node.mean;
            squares += node.standardError * node.standardError;
        }
        return new Measurement(sum / nodes.size(), Math.sqrt(squares) / nodes.size());
    }

    /**
     * Returns the geometric mean. Its standard error is derived from the logarithms' standard error by the delta
     * method.
     */
    private static Measurement geometric(List<Double> values) {
        Measurement logs = of(values.stream().map(Math::log).toList());
        double mean = Math.exp(logs.mean);
        return new Measurement(mean, mean * logs.standardError);
    }

    private static Measurement of(List<Double> values) {
        int n = values.size();
        double mean = values.stream().reduce(0.0, Double::sum) / n;
        double squares =
                values.stream().map(value -> (value - mean) * (value - mean)).reduce(0.0, Double::sum);
        return new Measurement(mean, n < 2 ? 0 : Math.sqrt(squares / (n - 1) / n));
    }
}
