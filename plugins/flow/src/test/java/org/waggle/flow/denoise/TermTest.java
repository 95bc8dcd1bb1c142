package org.waggle.flow.denoise;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.function.ToDoubleFunction;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.waggle.flow.schedule.Affine;
import org.waggle.flow.schedule.Transition;
import org.waggle.flow.schedule.Vectors;

class TermTest {
    private static final float STEP = 1e-2f;

    /** Only the second value's estimate of the clean sample is clamped. */
    @ParameterizedTest
    @EnumSource
    void theGradientIsThatOfFiniteDifferences(Term.Kind kind) {
        Transition transition = new Transition(new Affine(0.9, -0.3), 0.4, new Affine(1.2, -0.7), 1, 0.5);
        Term term = new Term(
                0,
                new DenoiserInput(new int[1], new float[] {0.2f, 3}, 7, true),
                transition,
                kind,
                new float[] {0.5f, 2},
                0.8);
        float[] prediction = {0.1f, -0.4f};
        float[] reference = {0.3f, 2.5f};
        ToDoubleFunction<float[]> loss =
                at -> 2 * term.logp(term.mean(at)) - 3 * term.divergence(term.mean(at), reference);

        float[] expected = Vectors.of(2, i -> {
            float[] unit = Vectors.of(2, j -> j == i ? STEP : 0);
            return (loss.applyAsDouble(Vectors.sum(1, prediction, 1, unit))
                            - loss.applyAsDouble(Vectors.sum(1, prediction, -1, unit)))
                    / (2 * STEP);
        });

        assertThat(term.gradient(prediction, 2, -3, reference)).containsExactly(expected, within(1e-3f));
    }
}
