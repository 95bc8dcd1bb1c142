package org.waggle.executor.engine.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.executor.engine.AdapterLayout;
import org.waggle.executor.engine.GradientAccumulator;
import org.waggle.executor.engine.ParameterLayout;
import org.waggle.executor.engine.Policy;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.engine.TokenBatch;
import org.waggle.executor.engine.TokenDerivatives;
import org.waggle.executor.engine.TokenScores;
import org.waggle.executor.engine.decoding.GeneratingPolicy;

/** What a judge says of texts, and how that changes with its weights. */
class ValuesTest {
    private static final TextShape JUDGE =
            TestPolicies.EVERYTHING.asClassifier(2).withValueBias();
    private static final double STEP = 4e-3;

    private static TokenBatch batch() {
        return TokenBatch.of(List.of(
                new TokenBatch.Family(new int[] {1, 5}, List.of(new int[] {7, 30, 0}, new int[] {8, 0})),
                new TokenBatch.Family(new int[] {3}, List.of(new int[] {36, 9, 0}))));
    }

    /** A loss of both values: Σ_i i v1_i - v2_i². */
    private static double loss(float[] weights) {
        try (GeneratingPolicy judge = TestPolicies.open(JUDGE, TestPolicies.ONE_THREAD, TestPolicies.source(weights))) {
            float[][] values = judge.score(batch(), 1).values();
            double loss = 0;
            for (int i = 0; i < values[0].length; i++) {
                loss += i * values[0][i] - (double) values[1][i] * values[1][i];
            }
            return loss;
        }
    }

    @Test
    void aJudgeHasAHeadOfValuesAlone() {
        assertThat(JUDGE.layout().parameters())
                .extracting(ParameterLayout.Parameter::name)
                .contains(ParameterLayout.VALUES)
                .doesNotContain(ParameterLayout.HEAD);
        try (GeneratingPolicy judge = TestPolicies.random(JUDGE, 0.4)) {
            TokenScores scores = judge.score(batch(), 1);
            assertThat(scores.logp()).containsOnly(0f);
            assertThat(scores.values()).hasDimensions(2, batch().scored());
            assertThat(scores.values()[0]).isNotEqualTo(scores.values()[1]).doesNotContain(0f);
        }
    }

    @Test
    void theGradientOfEveryParameterIsThatOfFiniteDifferences() {
        float[] weights = TestPolicies.randomValues(JUDGE, 0.4);
        float[] gradient = gradient(weights);
        for (ParameterLayout.Parameter parameter : JUDGE.layout().parameters()) {
            int from = (int) parameter.offset();
            int to = (int) (from + parameter.size());
            double norm = 0;
            for (int i = from; i < to; i++) {
                norm += (double) gradient[i] * gradient[i];
            }
            norm = Math.sqrt(norm);
            assertThat(norm).as(parameter.name()).isPositive();
            float[] up = weights.clone();
            float[] down = weights.clone();
            for (int i = from; i < to; i++) {
                up[i] += (float) (STEP * gradient[i] / norm);
                down[i] -= (float) (STEP * gradient[i] / norm);
            }
            assertThat((loss(up) - loss(down)) / (2 * STEP))
                    .as(parameter.name())
                    .isCloseTo(norm, within(5e-3 * Math.max(norm, 0.05)));
        }
    }

    /** The rows of the values are trained whole beside an adapter, whatever the base has there. */
    @Test
    void anAdapterHasTheHeadOfAJudgeWhole() {
        Lora lora = new Lora(2, 4, List.of("v_proj"));
        AdapterLayout layout = AdapterLayout.of(JUDGE, lora);
        ParameterLayout.Parameter head =
                layout.parameters().get(layout.parameters().size() - 2);
        assertThat(head.name()).isEqualTo("base_model.model.score.weight");
        float[] weights = TestPolicies.randomValues(JUDGE, 0.4);
        float[] adapter = new float[(int) layout.size()];
        int own = (int) (layout.size() - head.offset());
        System.arraycopy(weights, weights.length - own, adapter, adapter.length - own, own);
        float[] without = weights.clone();
        Arrays.fill(without, weights.length - own, weights.length, 5);
        try (GeneratingPolicy base = TestPolicies.open(JUDGE, TestPolicies.ONE_THREAD, TestPolicies.source(without));
                Policy judge = base.adapted(lora, TestPolicies.source(adapter));
                GradientAccumulator sum = judge.accumulator()) {
            float[] whole = gradient(weights);
            sum.add(batch(), 1, ValuesTest::slopes);
            assertThat(TestPolicies.floats(sum.slice(head.offset(), layout.size())))
                    .containsExactly(Arrays.copyOfRange(whole, whole.length - own, whole.length));
        }
    }

    private static float[] gradient(float[] weights) {
        try (GeneratingPolicy judge = TestPolicies.open(JUDGE, TestPolicies.ONE_THREAD, TestPolicies.source(weights));
                GradientAccumulator sum = judge.accumulator()) {
            sum.add(batch(), 1, ValuesTest::slopes);
            return TestPolicies.floats(sum.slice(0, JUDGE.layout().size()));
        }
    }

    private static TokenDerivatives slopes(TokenScores scores) {
        int places = scores.logp().length;
        float[][] slopes = new float[2][places];
        for (int i = 0; i < places; i++) {
            slopes[0][i] = i;
            slopes[1][i] = -2 * scores.values()[1][i];
        }
        return new TokenDerivatives(new float[places], new float[places], slopes);
    }
}
