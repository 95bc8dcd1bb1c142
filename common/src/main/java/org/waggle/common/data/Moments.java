package org.waggle.common.data;

import java.io.Serializable;
import java.util.Arrays;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;

/**
 * Mergeable statistics for a mean and standard deviation.
 *
 * @param count number of values
 * @param mean their mean, 0 if there are none
 * @param squares sum of squared deviations from the mean; infinite if values differ by more than about 1e154
 * @param deviation the population standard deviation, 0 for an empty sample. It is finite for all finite values, and is
 *     derived from {@code squares} unless that is infinite
 */
public record Moments(double count, double mean, double squares, double deviation) implements Serializable {
    /** The moments of an empty sample. */
    public static final Moments NONE = new Moments(0, 0, 0);

    /** In this unit no square of a double overflows. It is a power of two, so that scaling by it does not round. */
    private static final double UNIT = 0x1p600;

    public Moments {
        deviation = Double.isInfinite(squares) ? deviation : Math.sqrt(squares / Math.max(1, count));
    }

    /** Creates moments whose deviation follows from the squares. */
    public Moments(double count, double mean, double squares) {
        this(count, mean, squares, squares);
    }

    /** Returns the moments of the given values. If all are equal, none deviates from the mean by rounding. */
    public static Moments of(double... numbers) {
        Moments plain = summed(numbers);
        return Double.isFinite(plain.squares)
                ? plain
                : summed(Arrays.stream(numbers).map(number -> number / UNIT).toArray())
                        .enlarged();
    }

    private static Moments summed(double[] numbers) {
        DoubleSummaryStatistics summary = Arrays.stream(numbers).summaryStatistics();
        double mean = summary.getMin() == summary.getMax() ? summary.getMin() : summary.getAverage();
        double squares = Arrays.stream(numbers)
                .map(number -> (number - mean) * (number - mean))
                .sum();
        return new Moments(numbers.length, mean, squares);
    }

    /** Returns the moments of all rewards in the groups. */
    public static Moments ofRewards(List<GroupSummary> groups) {
        return of(groups.stream()
                .map(GroupSummary::rewards)
                .flatMapToDouble(Arrays::stream)
                .toArray());
    }

    /** Merges two samples' moments with the parallel form of Welford's algorithm. */
    public Moments and(Moments more) {
        Moments plain = merged(more);
        return Double.isFinite(plain.squares) && Double.isFinite(plain.mean)
                ? plain
                : reduced().merged(more.reduced()).enlarged();
    }

    private Moments merged(Moments more) {
        double both = count + more.count;
        if (both == 0) {
            return this;
        }
        double distance = more.mean - mean;
        return new Moments(
                both,
                mean + distance * more.count / both,
                squares + more.squares + distance * distance * count * more.count / both);
    }

    private Moments reduced() {
        return new Moments(count, mean / UNIT, (deviation / UNIT) * (deviation / UNIT) * count);
    }

    private Moments enlarged() {
        return new Moments(count, mean * UNIT, squares * UNIT * UNIT, deviation * UNIT);
    }

    /** Returns the sample standard deviation (divisor n - 1), or 0 for fewer than two values. */
    public double sampleDeviation() {
        double divisor = Math.max(1, count - 1);
        return Double.isInfinite(squares)
                ? Math.min(Double.MAX_VALUE, deviation * Math.sqrt(count / divisor))
                : Math.sqrt(squares / divisor);
    }

    /** Returns these moments as finite numbers by name, as a component's state needs them. */
    public SortedMap<String, Double> numbers() {
        SortedMap<String, Double> numbers = new TreeMap<>(Map.of("count", count, "mean", mean));
        numbers.putAll(Double.isInfinite(squares) ? Map.of("deviation", deviation) : Map.of("squares", squares));
        return numbers;
    }

    /** The inverse of {@link #numbers}. A missing number counts as 0. */
    public static Moments ofNumbers(ToDoubleFunction<String> numbers) {
        double deviation = numbers.applyAsDouble("deviation");
        return new Moments(
                numbers.applyAsDouble("count"),
                numbers.applyAsDouble("mean"),
                deviation > 0 ? Double.POSITIVE_INFINITY : numbers.applyAsDouble("squares"),
                deviation);
    }
}
