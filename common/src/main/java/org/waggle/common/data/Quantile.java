package org.waggle.common.data;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Computes an exact quantile of partitioned values in two histogram passes. The first pass buckets values by their
 * upper 16 bits. The second counts exact values within the buckets that contain the quantile. Values are non-negative
 * float32, so their bit patterns sort in numeric order.
 *
 * @param share quantile level in [0, 1]; the result is interpolated linearly between adjacent values
 */
public record Quantile(double share) {
    private static final int HALF = Float.SIZE / 2;

    /** One histogram pass over all partitions. */
    @FunctionalInterface
    public interface Counting {
        /** Returns the sum of the histograms that {@link #count} builds in each partition. */
        SortedMap<Integer, Long> counts(Set<Integer> halves);
    }

    /**
     * Returns the quantile, or NaN if there are no values.
     *
     * @param counting sums the partitions' {@link #count} histograms; called once per pass
     */
    public double of(Counting counting) {
        SortedMap<Integer, Long> coarse = counting.counts(Set.of());
        long size = coarse.values().stream().mapToLong(Long::longValue).sum();
        if (size == 0) {
            return Double.NaN;
        }
        double place = share * (size - 1);
        long below = (long) Math.floor(place);
        long above = (long) Math.ceil(place);
        int first = key(coarse, below);
        SortedMap<Integer, Long> fine = counting.counts(Set.copyOf(List.of(first, key(coarse, above))));
        long before = coarse.headMap(first).values().stream()
                .mapToLong(Long::longValue)
                .sum();
        double low = Float.intBitsToFloat(key(fine, below - before));
        double high = Float.intBitsToFloat(key(fine, above - before));
        return low + (place - below) * (high - low);
    }

    /**
     * Adds a value to one partition's histogram.
     *
     * @param halves the buckets (upper 16 bits) in which to count exact values; empty to count all values by bucket
     */
    public static void count(float number, Set<Integer> halves, Map<Integer, Long> counts) {
        int bits = Float.floatToIntBits(Math.max(number, 0) + 0f);
        int half = bits >>> HALF;
        if (halves.isEmpty()) {
            counts.merge(half, 1L, Long::sum);
        } else if (halves.contains(half)) {
            counts.merge(bits, 1L, Long::sum);
        }
    }

    /** Returns the sum of two histograms. */
    public static SortedMap<Integer, Long> sum(Map<Integer, Long> one, Map<Integer, Long> other) {
        SortedMap<Integer, Long> sum = new TreeMap<>(one);
        other.forEach((key, count) -> sum.merge(key, count, Long::sum));
        return sum;
    }

    private static int key(SortedMap<Integer, Long> counts, long rank) {
        long left = rank;
        for (Map.Entry<Integer, Long> entry : counts.entrySet()) {
            left -= entry.getValue();
            if (left < 0) {
                return entry.getKey();
            }
        }
        throw new IllegalStateException("Invalid counts: fewer than %d numbers".formatted(rank + 1));
    }
}
