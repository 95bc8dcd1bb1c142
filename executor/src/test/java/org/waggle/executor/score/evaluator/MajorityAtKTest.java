package org.waggle.executor.score.evaluator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.data.Group;
import org.waggle.common.data.Problem;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.data.Scores;
import org.waggle.executor.Examples;
import org.waggle.executor.score.evaluator.MajorityVoteEstimator.Answer;

class MajorityAtKTest {
    private static MajorityAtK evaluator(int samples, String answer, Integer... k) {
        return new MajorityAtK(1, samples, List.of(k), Examples.CHANNEL, 1, answer, Examples.SAMPLING);
    }

    /** Completions of 1+1, of which those that end in 2 are right. */
    private static Map<String, Double> measure(MajorityAtK evaluator, String... texts) {
        Group group = Examples.group(Examples.PROBLEM, texts);
        double[] scores = group.completions().stream()
                .mapToDouble(completion -> completion.text().endsWith("2") ? 1 : 0)
                .toArray();
        return evaluator.measure(
                ScoredGroup.uncomposed(group, new TreeMap<>(Map.of(Examples.CHANNEL, Scores.of(scores)))));
    }

    @Test
    void ofOneCompletionItIsItsAccuracy() {
        // Two of four are right.
        assertThat(measure(evaluator(4, ".*", 1), "2", "3", "2", "4")).containsExactly(Map.entry("maj@1", 0.5));
    }

    @Test
    void ofAllCompletionsTheMostFrequentAnswerCounts() {
        assertThat(measure(evaluator(4, ".*", 4), "2", "3", "2", "4").get("maj@4"))
                .isEqualTo(1);
        assertThat(measure(evaluator(4, ".*", 4), "2", "3", "3", "4").get("maj@4"))
                .isZero();
    }

    @Test
    void equallyFrequentAnswersShareTheVote() {
        // 2, 2 against 3, 3: one half; three answers once each: one third.
        assertThat(measure(evaluator(4, ".*", 4), "2", "3", "2", "3").get("maj@4"))
                .isEqualTo(0.5);
        assertThat(measure(evaluator(3, ".*", 3), "2", "3", "4").get("maj@3")).isCloseTo(1.0 / 3, within(1e-12));
    }

    @Test
    void allSubsetsAreCounted() {
        // Of 2, 2, 3 there are three pairs: {2, 2} elects 2, the two {2, 3} are ties.
        assertThat(measure(evaluator(3, ".*", 2), "2", "2", "3").get("maj@2")).isCloseTo(2.0 / 3, within(1e-12));
        // Of 2, 2, 2, 3, 3 there are ten triples; those with at least two 2s are 1 + 3 · 2 = 7.
        assertThat(new MajorityVoteEstimator(5, List.of(new Answer(3, 3), new Answer(2, 0))).correct(3))
                .isCloseTo(0.7, within(1e-12));
    }

    @Test
    void whoGivesNoAnswerDoesNotVote() {
        // Pairs of 2, 3, -, -: {2, 3} is a tie, {2, -} twice right, {3, -} twice wrong, {-, -} wrong: 2.5 of 6.
        assertThat(measure(evaluator(4, "[0-9]", 2), "2", "3", "-", "").get("maj@2"))
                .isCloseTo(2.5 / 6, within(1e-12));
    }

    @Test
    void theAnswerIsTheLastMatchOrItsGroup() {
        // Both say 2 in the end, and the third says 1.
        assertThat(measure(evaluator(3, "<(.)>", 3), "<1> <2>2", "< >, <2> 2", "<1>")
                        .get("maj@3"))
                .isEqualTo(1);
    }

    @Test
    void withoutAnExpressionEqualFinalAnswersVoteTogether() {
        String[] texts = {
            "It is 3", "It is 3", "<think>3</think>So 4/2", "\\boxed{2.0}, as 4 > 2", "答案是2", "<think>3", "<think>3"
        };
        assertThat(measure(evaluator(7, "", 7), texts).get("maj@7")).isEqualTo(1);
        assertThat(measure(evaluator(7, "(?s).+", 7), texts).get("maj@7")).isZero();
    }

    @Test
    void anAnswerEarnsTheFractionOfItsCompletionsThatAreRight() {
        // All four vote for x, and only the last is right.
        assertThat(measure(evaluator(4, "x", 1, 4), "x", "x", "x", "x2"))
                .containsOnly(Map.entry("maj@1", 0.25), Map.entry("maj@4", 0.25));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '~', quoteCharacter = '`', textBlock = """
        ``      ~ {"status":"paid","qty":2}       ~ {"status":"open","qty":2}        ~ false
        2       ~ {"status":"paid","qty":2}       ~ {"status":"open","qty":2}        ~ false
        ``      ~ {"status":"paid","qty":2}       ~ { "qty": 2.0, "status": "paid" } ~ true
        ``      ~ ["a", 2]                        ~ ["b", 2]                         ~ false
        ``      ~ Gate 12                         ~ Room 12                          ~ false
        Gate 12 ~ Gate 12                         ~ Room 12                          ~ false
        Gate 12 ~ The answer is Gate 12.          ~ Answer: Room 12                  ~ false
        Gate 12 ~ The answer is Gate 12.          ~ **gate 12**                      ~ true
        ``      ~ The answer is 12 Oak Street.    ~ The answer is 12 Elm Street.     ~ false
        ``      ~ SELECT a FROM t WHERE id = 2    ~ SELECT b FROM t WHERE id = 2     ~ false
        ``      ~ The answer is 12 apples.        ~ So \\boxed{12}                   ~ true
        ``      ~ 3 * 4 = 12, so she has 12 pens. ~ The total is 12.                 ~ true
        ``      ~ The answer is B.                ~ B. 42                            ~ true
        ``      ~ yes                             ~ Yes.                             ~ true
        ``      ~ no                              ~ No.                              ~ true
        7       ~ She has 12 apples.              ~ 12                               ~ true
        7 kg    ~ It weighs 12 kg.                ~ Roughly 12 kg                    ~ true
        """)
    void onlyMathIsReducedToItsLastNumber(String truth, String first, String second, boolean areEqual) {
        Group group = Examples.group(new Problem("p", "?", truth, Map.of()), first, second);

        assertThat(AnswerPattern.answers("", group.problem(), group.completions()).stream()
                        .distinct())
                .hasSize(areEqual ? 1 : 2);
    }

    @Test
    void anExpressionThatIsNoneIsRefused() {
        assertThatThrownBy(() -> evaluator(1, "(", 1))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("Invalid answer: ( (must be a regular expression: missing closing ))");
    }
}
