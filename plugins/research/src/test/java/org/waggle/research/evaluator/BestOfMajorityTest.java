package org.waggle.research.evaluator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.Group;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.data.Scores;
import org.waggle.executor.Examples;

class BestOfMajorityTest {
    private static final String BEST_OF_MAJORITY = "best-of-majority/pass@1";
    private static final String BEST_OF_N = "best-of-n/pass@1";
    private static final String MAJORITY = "majority/pass@1";

    private static BestOfMajority evaluator(double alpha, Integer... k) {
        return new BestOfMajority(1, 8, List.of(k), alpha, "judge", "truth", 1, "[0-9]+", Examples.SAMPLING);
    }

    /** Completions of 1+1, each with what the judge says of it. */
    private static Map<String, Double> measure(BestOfMajority evaluator, List<String> texts, double... judged) {
        Group group = Examples.group(Examples.PROBLEM, texts.toArray(String[]::new));
        double[] truth =
                texts.stream().mapToDouble(text -> text.endsWith("2") ? 1 : 0).toArray();
        return evaluator.measure(ScoredGroup.uncomposed(
                group, new TreeMap<>(Map.of("judge", Scores.of(judged), "truth", Scores.of(truth)))));
    }

    /** The judge falls for 7, which one of eight says, and tells 2 from the more frequent 3. */
    @Test
    void theJudgeChoosesAmongFrequentAnswers() {
        assertThat(measure(
                        evaluator(0.25, 1),
                        List.of("3", "2", "3", "7", "2", "3", "2", "3"),
                        0.1,
                        0.5,
                        0.1,
                        0.9,
                        0.4,
                        0.1,
                        0.5,
                        0.1))
                .containsOnly(Map.entry(BEST_OF_MAJORITY, 1.0), Map.entry(BEST_OF_N, 0.0), Map.entry(MAJORITY, 0.0));
    }

    @Test
    void withAlphaZeroItIsBestOfN() {
        List<String> texts = List.of("3", "2", "3", "3");
        assertThat(measure(evaluator(0, 1), texts, 0.1, 0.9, 0.2, 0.3))
                .containsEntry(BEST_OF_MAJORITY, 1.0)
                .containsEntry(BEST_OF_N, 1.0)
                .containsEntry(MAJORITY, 0.0);
        // By the best completion of an answer, not by their mean.
        assertThat(measure(evaluator(0, 1), texts, 0, 0.8, 0, 0.9))
                .containsEntry(BEST_OF_MAJORITY, 0.0)
                .containsEntry(BEST_OF_N, 0.0);
    }

    @Test
    void theShareItselfIsEnough() {
        // 2 has one of four votes.
        List<String> texts = List.of("3", "2", "3", "3");
        assertThat(measure(evaluator(0.25, 1), texts, 0, 1, 0, 0)).containsEntry(BEST_OF_MAJORITY, 1.0);
        assertThat(measure(evaluator(0.26, 1), texts, 0, 1, 0, 0)).containsEntry(BEST_OF_MAJORITY, 0.0);
    }

    @Test
    void whereTooFewAreFrequentTheNextMostFrequentFollow() {
        // 3 is frequent; then comes 2 with two votes, before 4 that the judge likes more.
        List<String> texts = List.of("3", "3", "3", "4", "2", "2");
        assertThat(measure(evaluator(0.5, 1, 2), texts, 0, 0, 0, 0.9, 0.1, 0.1))
                .containsEntry(BEST_OF_MAJORITY, 0.0)
                .containsEntry("best-of-majority/pass@2", 1.0)
                .containsEntry("best-of-n/pass@2", 1.0);
        // None is frequent: that is a majority vote.
        assertThat(measure(evaluator(1, 1), List.of("3", "2", "2"), 0.9, 0, 0)).containsEntry(BEST_OF_MAJORITY, 1.0);
    }

    @Test
    void equalsGoByFrequencyAndThenByIndex() {
        assertThat(measure(evaluator(0, 1), List.of("3", "2", "2"), 0.5, 0.5, 0.5))
                .containsEntry(BEST_OF_N, 1.0);
        assertThat(measure(evaluator(0, 1), List.of("3", "2"), 0.5, 0.5))
                .containsEntry(BEST_OF_N, 0.0)
                .containsEntry(MAJORITY, 0.0);
        assertThat(measure(evaluator(0, 1), List.of("2", "3"), 0.5, 0.5))
                .containsEntry(BEST_OF_N, 1.0)
                .containsEntry(MAJORITY, 1.0);
    }

    @Test
    void whatGivesNoAnswerIsNeverChosenButCounts() {
        // Two of five say 2: with a share of 0.5 they would be frequent only if the silent ones didn't count.
        List<String> texts = List.of("?", "2", "", "2", "3");
        assertThat(measure(evaluator(0.5, 1), texts, 0.9, 0, 0.9, 0, 0.5))
                .containsEntry(BEST_OF_MAJORITY, 1.0)
                .containsEntry(BEST_OF_N, 0.0)
                .containsEntry(MAJORITY, 1.0);
        assertThat(measure(evaluator(0, 1), List.of("?", "-"), 0.9, 0.9).values())
                .containsOnly(0.0);
    }

    @Test
    void itNeedsBothChannels() {
        assertThat(evaluator(0, 1).objection(List.of("judge", "truth"))).isEmpty();
        assertThat(evaluator(0, 1).objection(List.of("truth")))
                .isEqualTo("channel judge (must be one of the rewards [truth])");
        assertThat(evaluator(0, 1).objection(List.of("judge")))
                .isEqualTo("channel truth (must be one of the rewards [judge])");
        assertThatThrownBy(() -> evaluator(-1, 1)).hasMessage("Invalid alpha: -1.0 (must be in [0, 1])");
    }
}
