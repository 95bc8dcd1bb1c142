package org.waggle.research.advantage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.data.Scores;
import org.waggle.common.spi.SequenceAdvantage;
import org.waggle.executor.Examples;

class SignWeightedTest {
    @Test
    void rightAndWrongCompletionsHaveWeightsOfTheirOwn() {
        assertThat(new SignWeighted(0.1, 1, 0.5, List.of()).advantages(new double[] {0, 1, 0.5, 0.6}))
                .containsExactly(-1, 0.1, -1, 0.1);
        assertThat(new SignWeighted(0, 1, 0.5, List.of()).advantages(new double[] {1, 1}))
                .containsExactly(0, 0);
        assertThat(new SignWeighted(0.1, 1, 0.5, List.of()).smallestGroup()).isEqualTo(1);
    }

    /** Of four answers with probabilities p the first two are right: Σ_a p_a A_a ∂ log p_a/∂ logits, by enumeration. */
    private static double[] expectedGradient(SequenceAdvantage estimator) {
        double[] p = {0.1, 0.2, 0.3, 0.4};
        double[] advantages = estimator.advantages(new double[] {1, 1, 0, 0});
        double[] gradient = new double[p.length];
        for (int answer = 0; answer < p.length; answer++) {
            for (int logit = 0; logit < p.length; logit++) {
                gradient[logit] += p[answer] * advantages[answer] * ((answer == logit ? 1 : 0) - p[logit]);
            }
        }
        return gradient;
    }

    @Test
    void rightAloneAndWrongAloneHaveTheSameExpectedGradient() {
        // p (1 - 0.3) for the right answers, -p 0.3 for the wrong ones.
        double[] gradient = {0.07, 0.14, -0.09, -0.12};
        assertThat(expectedGradient(new SignWeighted(1, 0, 0.5, List.of()))).containsExactly(gradient, within(1e-12));
        assertThat(expectedGradient(new SignWeighted(0, 1, 0.5, List.of()))).containsExactly(gradient, within(1e-12));
        assertThat(expectedGradient(new SignWeighted(0.25, 0.75, 0.5, List.of())))
                .containsExactly(gradient, within(1e-12));
    }

    @Test
    void weightsOfRightAndWrongAreChecked() {
        assertThatThrownBy(() -> new SignWeighted(-1, 1, 0, List.of()))
                .hasMessage("Invalid right: -1.0 (must be >= 0)");
        assertThatThrownBy(() -> new SignWeighted(1, -1, 0, List.of()))
                .hasMessage("Invalid wrong: -1.0 (must be >= 0)");
        assertThatThrownBy(() -> new SignWeighted(0, 0, 0, List.of()))
                .hasMessage("Invalid wrong: 0.0 (must be > 0 if right is 0: nothing would be learned)");
        assertThatThrownBy(() -> new SignWeighted(0, 1, Double.NaN, List.of()))
                .hasMessage("Invalid threshold: NaN (must be finite)");
    }

    @Test
    void theVerifiersDecideWhereTheyApply() {
        Scores correct = Scores.of(0, 1).followedBy(Scores.notApplicable(1));
        ScoredGroup group = new ScoredGroup(
                Examples.group(Examples.PROBLEM, "a", "b", "c"), Map.of("correct", correct), new double[] {1, 0.2, 1});

        float[][] advantages = new SignWeighted(0.1, 1, 0.5, List.of("correct")).estimate(group);

        assertThat(List.of(advantages[0][0], advantages[1][0], advantages[2][0]))
                .containsExactly(-1f, 0.1f, 0.1f);
    }
}
