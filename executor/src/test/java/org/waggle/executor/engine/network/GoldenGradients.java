package org.waggle.executor.engine.network;

import static org.assertj.core.api.Assertions.assertThat;

import org.waggle.executor.engine.GoldenTensors;
import org.waggle.executor.engine.GradientAccumulator;
import org.waggle.executor.engine.ParameterLayout;
import org.waggle.executor.engine.decoding.GeneratingPolicy;

/** Compares every parameter's gradient with reference values. */
final class GoldenGradients {
    private static final float TOLERANCE = 1e-4f;

    private GoldenGradients() {}

    /** Asserts agreement within 1e-4 of each tensor's largest value. */
    static void assertSame(GeneratingPolicy policy, GradientAccumulator gradient, GoldenTensors golden, String prefix) {
        for (ParameterLayout.Parameter parameter : policy.shape().layout().parameters()) {
            long from = parameter.offset();
            float[] actual = TestPolicies.floats(gradient.slice(from, from + parameter.size()));
            assertSame(actual, golden.floats(prefix + parameter.name()), prefix + parameter.name());
        }
    }

    static void assertSame(float[] actual, float[] expected, String name) {
        assertThat(actual).as(name).hasSameSizeAs(expected);
        float largest = 0;
        float farthest = 0;
        for (int i = 0; i < expected.length; i++) {
            largest = Math.max(largest, Math.abs(expected[i]));
            farthest = Math.max(farthest, Math.abs(actual[i] - expected[i]));
        }
        assertThat(largest).as(name).isPositive();
        assertThat(farthest).as(name).isLessThanOrEqualTo(TOLERANCE * largest);
    }
}
