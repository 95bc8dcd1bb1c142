package org.waggle.common.data;

import java.io.Serializable;
import java.util.Arrays;
import java.util.DoubleSummaryStatistics;
import java.util.List;

/**
 * Mergeable statistics for a mean and standard deviation.
 *
 * @param count number of values
 * @param mean their mean, 0 if there are none
 * @param squares sum of squared deviations from the mean
 */
public record Moments(double count, double mean, double squares) implements Serializable {
    /** The moments of an empty sample. */
    public static final Moments NONE = new Moments(0, 0, 0);

    /** Returns the moments of the given values. If all are equal, none deviates from the mean by rounding. */
    public static Moments of(double... numbers) {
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

    /** Returns the population standard deviation, or 0 for an empty sample. */
    public double deviation() {
        return Math.sqrt(squares / Math.max(1, count));
    }
}
