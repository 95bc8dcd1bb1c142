package org.waggle.executor.model.selftest;

import java.util.stream.IntStream;

/** Distances between two vectors of one length. A NaN in either gives NaN. */
final class Errors {
    private Errors() {}

    static double largest(float[] actual, float[] expected) {
        return IntStream.range(0, expected.length)
                .mapToDouble(i -> Math.abs(actual[i] - expected[i]))
                .max()
                .orElseThrow();
    }

    static double relative(float[] actual, float[] expected) {
        return Math.sqrt(squares(difference(actual, expected)) / squares(expected));
    }

    static double squares(float[] values) {
        return IntStream.range(0, values.length)
                .mapToDouble(i -> (double) values[i] * values[i])
                .sum();
    }

    static float[] difference(float[] left, float[] right) {
        float[] difference = new float[left.length];
        IntStream.range(0, left.length).forEach(i -> difference[i] = left[i] - right[i]);
        return difference;
    }
}
