package org.waggle.search.sampler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Problem;
import org.waggle.common.data.SamplingSettings;

/** The samplers that save tokens, and those that make their training data. */
class BudgetsTest {
    private static final SamplingSettings SETTINGS = new SamplingSettings(1, 0, 1, 0, 40);
    private static final SelfQuestion QUESTION = new SelfQuestion("cc", "b", "a");
    private static final int SAMPLES = 300;

    /** Writes three steps of five letters and a c. Only a step's first letter matters: it should be b. */
    private static double[] steps(String sequence) {
        int written = sequence.length() - 1;
        return written == 18
                ? new double[] {0, 0, 0, 1}
                : written % 6 == 5 ? new double[] {0, 0, 1, 0} : new double[] {0.6, 0.4, 0, 0};
    }

    private static double goodSteps(String text) {
        return Stream.of(text.split("c")).filter(step -> step.startsWith("b")).count();
    }

    private static double mean(List<String> samples, ToDoubleFunction<String> value) {
        return samples.stream().mapToDouble(value).average().orElseThrow();
    }

    private static double cost(ToyRollout rollout, String name) {
        return Objects.requireNonNull(rollout.costs.get(name)) / SAMPLES;
    }

    @Test
    void earlyRejectionKeepsTheAccuracyOfBeamSearchWithFewerTokens() {
        ToyRollout whole = new ToyRollout(SAMPLES, each -> goodSteps(each.text())).with(BudgetsTest::steps);
        ToyRollout early = new ToyRollout(SAMPLES, each -> goodSteps(each.text())).with(BudgetsTest::steps);

        assertThat(mean(whole.run(new EarlyRejection(2, 4, 0, "c", "", SETTINGS)), BudgetsTest::goodSteps))
                .isGreaterThan(2.9);
        assertThat(mean(early.run(new EarlyRejection(2, 4, 1, "c", "", SETTINGS)), BudgetsTest::goodSteps))
                .isGreaterThan(2.9);
        // Three steps, and a round for the end token.
        assertThat(cost(whole, "tokens")).isEqualTo(3 * 8 * 6 + 8);
        assertThat(cost(early, "tokens")).isEqualTo(3 * (8 + 2 * 5) + 8);
    }

    /** Writes five letters, of which the first should be b, and knows after the question cc whether it is. */
    private static double[] selfAware(String sequence) {
        if (sequence.length() > 1 && sequence.endsWith("cc")) {
            return sequence.startsWith("cb") ? new double[] {0.19, 0.01, 0.8, 0} : new double[] {0.02, 0.18, 0.8, 0};
        }
        return sequence.length() == 6 ? new double[] {0, 0, 0, 1} : new double[] {0.7, 0.3, 0, 0};
    }

    private static ToyRollout unscored() {
        return new ToyRollout(SAMPLES, each -> {
                    throw new AssertionError("The policy evaluates itself");
                })
                .with(BudgetsTest::selfAware);
    }

    @Test
    void adaptiveSamplingStopsAfterTheFirstBatchWithAGoodCandidate() {
        ToyRollout rollout = unscored();

        List<String> samples = rollout.run(new AdaptiveCompute(16, 0.9, false, 0, 0.5, QUESTION, SETTINGS));

        assertThat(mean(samples, letters -> letters.startsWith("b") ? 1 : 0)).isGreaterThan(0.98);
        assertThat(samples).allMatch(letters -> letters.matches("[ab]{5}d"));
        double expected = 1 + 0.7 + 2 * Math.pow(0.7, 2) + 4 * Math.pow(0.7, 4) + 8 * Math.pow(0.7, 8);
        assertThat(cost(rollout, "candidates")).isCloseTo(expected, within(0.6));
        assertThat(Double.valueOf(rollout.completions.get(0).extra().get(AdaptiveCompute.SCORE)))
                .isCloseTo(0.95, within(1e-6));
    }

    @Test
    void pruningFinishesOnlyPromisingCandidatesAndAnnealingStartsGreedily() {
        ToyRollout pruned = unscored();

        List<String> samples = pruned.run(new AdaptiveCompute(16, 2, false, 1, 0.25, QUESTION, SETTINGS));

        assertThat(mean(samples, letters -> letters.matches("b[ab]{4}d") ? 1 : 0))
                .isGreaterThan(0.98);
        // Of the batches of 1, 1, 2, 4 and 8, six candidates are finished.
        assertThat(cost(pruned, "tokens")).isEqualTo(16 + 6 * 5);
        assertThat(unscored().run(new AdaptiveCompute(16, 0, true, 0, 0.5, QUESTION, SETTINGS)))
                .containsOnly("aaaaad");
    }

    @Test
    void anExampleTrainsItsAnswerAndOnlyACorrectCandidate() {
        ToyRollout rollout =
                new ToyRollout(SAMPLES, each -> each.text().startsWith("b") ? 1 : 0).with(BudgetsTest::selfAware);

        List<String> examples = rollout.run(new SelfEvaluationExamples(0.5, 1, QUESTION, "", SETTINGS));

        assertThat(examples).allMatch(letters -> letters.matches("b[ab]{0,4}dcca|a[ab]{0,4}dcc[ab]"));
        assertThat(mean(examples, letters -> letters.endsWith("b") ? 1 : 0)).isCloseTo(0.7 * 0.3, within(0.07));
        assertThat(mean(examples, letters -> letters.length() < 9 ? 1 : 0)).isCloseTo(0.5 * 0.8, within(0.08));
        assertThat(rollout.completions).allSatisfy(each -> {
            boolean isCorrect = each.text().startsWith("b");
            assertThat(each.trace().trainedTokens())
                    .isEqualTo(isCorrect ? each.length() - (each.length() == 9 ? 2 : 3) : 1);
            assertThat(each.trace().trained()[each.length() - 1]).isTrue();
            assertThat(each.text()).hasSize(5);
        });
    }

    @Test
    void theMinimumRewardAppliesOnlyToTies() {
        assertThat(imitatedShare(2)).isCloseTo(0.3 * 0.7, within(0.07));
        assertThat(imitatedShare(0)).isCloseTo(1 - 0.7 * 0.3, within(0.07));
    }

    private static double imitatedShare(double minTieReward) {
        ToyRollout rollout =
                new ToyRollout(SAMPLES, each -> each.text().startsWith("b") ? 1 : 0).with(BudgetsTest::selfAware);
        rollout.run(new SelfEvaluationExamples(0, minTieReward, QUESTION, "", SETTINGS));
        return rollout.completions.stream()
                        .filter(each -> each.trace().trainedTokens() > 1)
                        .count()
                / (double) SAMPLES;
    }

    @Test
    void prefixesShareAGroupEvenlyOrFollowAColumn() {
        List<String> heads = List.of("aa", "b", "c");
        SamplingSettings one = new SamplingSettings(0, 0, 1, 0, 1);
        ToyRollout even = new ToyRollout(6, each -> 0);
        ToyRollout chosen = new ToyRollout(new Problem("hard", "c", "", Map.of("level", "0.34")), 2, each -> 0);

        assertThat(even.run(new Prefixes(heads, true, "", one, false)))
                .containsExactlyInAnyOrder("aaa", "aaa", "bd", "bd", "ca", "ca");
        assertThat(even.completions)
                .allMatch(each -> each.trace().trainedTokens() == 1)
                .extracting(Completion::text)
                .containsOnly("aaa", "b", "ca");
        assertThat(chosen.run(new Prefixes(heads, false, "level", one, false))).containsOnly("bd");
        assertThat(chosen.completions).extracting(Completion::text).containsOnly("");
        assertThatThrownBy(() -> even.run(new Prefixes(heads, false, "level", one, false)))
                .hasMessage("Invalid column level of problem toy: '' (must be a number in [0, 1))");
    }
}
