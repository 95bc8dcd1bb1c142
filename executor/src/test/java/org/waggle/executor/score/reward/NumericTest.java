package org.waggle.executor.score.reward;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.data.Problem;
import org.waggle.common.spi.Verifier.UnfinishedReasoning;
import org.waggle.executor.Examples;

class NumericTest {
    private static final Numeric PARTIAL = new Numeric(0.001, true, Numeric.Reading.WHOLE, UnfinishedReasoning.ZERO);
    private static final Numeric STRICT = new Numeric(0.001, false, Numeric.Reading.WHOLE, UnfinishedReasoning.ZERO);

    private static double score(Numeric reward, String answer, String text) {
        Problem problem = new Problem("p", "p=", answer, Map.of());
        return reward.score(problem, Examples.completion(0, text));
    }

    @Test
    void numbersWithinTheToleranceScoreOne() {
        assertThat(score(STRICT, "2", "2.0")).isEqualTo(1);
        assertThat(score(STRICT, "2", " +2.0005 ")).isEqualTo(1);
        assertThat(score(STRICT, "0.5", "5e-1")).isEqualTo(1);
        assertThat(score(STRICT, "2", "2.002")).isZero();
    }

    @Test
    void partialCreditFallsWithAbsoluteAndRelativeDistance() {
        // distance 0.4 of 2: 1 - 0.4 / 2 - 0.2 / 2 = 0.7
        assertThat(score(PARTIAL, "2", "2.4")).isCloseTo(0.7, within(1e-6));
        // distance 2 of 4: 1 - 1 / 2 - 0.5 / 2 = 0.25
        assertThat(score(PARTIAL, "-4", "-2")).isCloseTo(0.25, within(1e-6));
        // distance 100 of 2: both parts are at their worst
        assertThat(score(PARTIAL, "2", "102")).isZero();
        // distance 0.1 of 0: 1 - 0.1 / 2 - 1 / 2 = 0.45
        assertThat(score(PARTIAL, "0", "0.1")).isCloseTo(0.45, within(1e-9));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "-",
                ".",
                "two or so",
                "NaN",
                "Infinity",
                "0x2",
                "2d",
                "1,000",
                "2 2",
                "1e999",
                "9e9999",
                "2=2"
            })
    void whatIsNotOneNumberScoresZero(String text) {
        assertThat(score(PARTIAL, "2", text)).isZero();
        assertThat(score(STRICT, "2", text)).isZero();
    }

    @Test
    void theLastNumberOfAnAnswerInWordsMayCount() {
        Numeric last = new Numeric(0, false, Numeric.Reading.LAST, UnfinishedReasoning.ZERO);
        assertThat(score(last, "5", "2 + 3 = 5.")).isEqualTo(1);
        assertThat(score(last, "-5", "The answer is -5")).isEqualTo(1);
        assertThat(score(last, "5", "5, as 2 + 3")).isZero();
        assertThat(score(last, "5", "five or so")).isZero();
        assertThat(score(last, "4", "3+4")).isZero();
        assertThat(score(new Numeric(0, true, Numeric.Reading.LAST, UnfinishedReasoning.ZERO), "4", "3+4"))
                .isOne();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '~', textBlock = """
            1 ~ The answer is 12. That is 3 boxes of 4.
            1 ~ The answer is 12, since it is 3 x 4
            1 ~ The answer is 3 x 4 = 12 (not 13).
            1 ~ \\boxed{12}, since 3 x 4
            1 ~ The answer is simple. She has 12.
            1 ~ \\boxed{12 \\text{ cm}^2}
            1 ~ \\boxed{12\\%}
            1 ~ The answer is $12.00.
            1 ~ The answer is 12 m^2.
            1 ~ The answer is 12 eggs in 3 days.
            0 ~ \\boxed{3\\sqrt{12}}
            0 ~ \\boxed{1{,}012}
            0 ~ The answer is 15. She began with 12.
            0 ~ The answer is 12, or 13.
            0 ~ The answer is 12 or 13.
            0 ~ The answer is not 12. It is 13.
            0 ~ \\boxed{11} or \\boxed{12}
            0 ~ \\boxed{\\frac{5}{12}}
            """)
    void aStatedAnswerCountsRatherThanALaterNumber(int expected, String text) {
        Numeric last = new Numeric(0, false, Numeric.Reading.LAST, UnfinishedReasoning.ZERO);
        assertThat(score(last, "12", text)).isEqualTo(expected);
    }

    @Test
    void thousandsMayBeApart() {
        Numeric last = new Numeric(0, false, Numeric.Reading.LAST, UnfinishedReasoning.ZERO);
        assertThat(score(last, "1042", "in all $1,042.")).isEqualTo(1);
        assertThat(score(last, "42", "1,042")).isZero();
        assertThat(score(last, "-5", "it is \u22125")).isEqualTo(1);
        assertThat(score(STRICT, "1042.5", "1,042.5")).isEqualTo(1);
        assertThat(score(STRICT, "1042", "10,42")).isZero();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '~', textBlock = """
            0.125 ~ Es sind 0,125 Liter.
            3.1416 ~ Etwa 3,1416
            -3 ~ x=-3
            -3 ~ a loss of -$3
            -3 ~ a loss of $-3
            -5 ~ 8 degrees, −5
            """)
    void aNumberKeepsItsSign(String answer, String text) {
        Numeric last = new Numeric(0, false, Numeric.Reading.LAST, UnfinishedReasoning.ZERO);
        assertThat(score(last, answer, text)).isEqualTo(1);
        assertThat(score(last, answer.startsWith("-") ? answer.substring(1) : "-" + answer, text))
                .isZero();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            2008 | from 2001-2008
            7 | in 5-7 hours
            19 | COVID-19
            3 | (4+5)-3
            3 | It is 5 -3
            3 | $8-$3
            12 | It takes 10-12 days
            12 | It takes 10 to 12 days.
            12 | It takes from 10 to 12 days.
            2 | \\sqrt{2}
            2 | So $x = \\sqrt{2}$.
            3 | 2^3
            3 | It is 2^3.
            12 | It is between 10 and 12.
            12 | 10, 11, 12
            12 | It is 11 or maybe 12.
            12 | So $x + 12$.
            12 | The area is $12\\pi$.
            30 | At 3:30.
            """)
    void aPartOfAValueIsNoAnswerWithEitherSign(String part, String text) {
        Numeric last = new Numeric(0, false, Numeric.Reading.LAST, UnfinishedReasoning.ZERO);
        assertThat(score(last, part, text)).isZero();
        assertThat(score(last, "-" + part, text)).isZero();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "7\n12",
                "~0011>12",
                "3+4=7,7+5=12",
                "So $x = 12$.",
                "\\[ x = 12 \\]",
                "She has **12** apples.",
                "It is 12kg",
                "It is 12m.",
                "That makes 12%.",
                "He is a 12-year-old.",
                "12 is the value of $x$.",
                "After 3 days, she has 12.",
                "Total:12",
                "(12)",
                "12.",
                "012",
                "{\"result\": 12}",
                "{\"result\":12}",
                "<result>12</result>",
                "She has `12`."
            })
    void aNumberThatStandsAloneIsTheAnswer(String text) {
        assertThat(score(new Numeric(0, false, Numeric.Reading.LAST, UnfinishedReasoning.ZERO), "12", text))
                .isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            12.33 | Each gets 37/3 ≈ 12.33 dollars.
            0.33 | The probability is 1/3 (about 0.33).
            0.83 | It is 5/6 or 0.83.
            25 | The share is 0.25 (25%).
            12 | She has 5 pears and 12 apples.
            12 | The price rose from 10 to 12.
            7 | q#k7}z
            """)
    void theRestOfItsLineDoesNotHideTheLastNumber(String answer, String text) {
        assertThat(score(new Numeric(0, false, Numeric.Reading.LAST, UnfinishedReasoning.ZERO), answer, text))
                .isEqualTo(1);
    }

    @Test
    void theDivisorOfAFractionIsNoAnswer() {
        Numeric last = new Numeric(0, false, Numeric.Reading.LAST, UnfinishedReasoning.ZERO);
        assertThat(score(last, "4", "3/4")).isZero();
        assertThat(score(last, "4", "It is 3 / 4.")).isZero();
        assertThat(score(last, "24", "48/2 = 24")).isEqualTo(1);
    }

    @Test
    void aComputedGroundTruthLosesItsRoundingError() {
        Numeric exact = new Numeric(0, false, Numeric.Reading.WHOLE, UnfinishedReasoning.ZERO);
        assertThat(score(exact, String.valueOf(1.1 * 3), "3.3")).isEqualTo(1);
        assertThat(score(exact, String.valueOf(0.7 + 0.1), "0.8")).isEqualTo(1);
        assertThat(score(exact, "3.3000000001", "3.3")).isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "Convert 3.475 km to m., 3475, 3.475, 0",
        "Convert 2500 m to km., 2.500, 2500, 0",
        "Add 1.35 kg and 2.125 kg in g., 3475, 3.475, 0",
        "'Convert 2,500 m.', 2.500, 2500, 0",
        "Wie viele am 1.2.2020?, 3475, 3.475, 1",
        "'Teile 6,25 durch 2.', 3.125, '3,125', 1",
        "Halve 6.25., 3.125, '3,125', 0"
    })
    void theQuestionsOwnNumberIsNotReadAsItsConversion(String question, String answer, String text, int expected) {
        assertThat(STRICT.score(new Problem("p", question, answer, Map.of()), Examples.completion(0, text)))
                .isEqualTo(expected);
    }

    @Test
    void aWorkedAnswerMayRestateTheQuestionsThousands() {
        Numeric last = new Numeric(0, false, Numeric.Reading.LAST, UnfinishedReasoning.ZERO);
        Problem problem = new Problem("p", "Von 12.500 ziehen 1.200 weg.", "11300", Map.of());
        assertThat(last.score(problem, Examples.completion(0, "12.500 - 1.200 = 11.300")))
                .isEqualTo(1);
        assertThat(score(last, "12", "Answer:\n1. Add 7 and 5.\n2. So 12.")).isEqualTo(1);
    }

    @Test
    void numbersAreNotRounded() {
        Numeric exact = new Numeric(0, false, Numeric.Reading.WHOLE, UnfinishedReasoning.ZERO);
        assertThat(score(exact, "10000000000000000", "9999999999999999")).isZero();
    }

    @Test
    void hugeNumbersNeverGiveNan() {
        String huge = "1" + "0".repeat(308);
        assertThat(score(PARTIAL, "-" + huge, huge)).isZero();
        assertThat(score(PARTIAL, huge, huge)).isEqualTo(1);
    }

    @Test
    void anAnswerThatIsNotANumberIsTheUsersError() {
        assertThatThrownBy(() -> score(STRICT, "Paris", "2"))
                .hasMessage(
                        "Invalid answer: 'Paris' of problem p (must be a decimal number: the reward numeric compares numbers)");
    }

    @Test
    void aNegativeToleranceIsRefused() {
        assertThatThrownBy(() -> new Numeric(-1, false, Numeric.Reading.WHOLE, UnfinishedReasoning.ZERO))
                .hasMessage("Invalid tolerance: -1.0 (must be >= 0 and finite)");
    }
}
