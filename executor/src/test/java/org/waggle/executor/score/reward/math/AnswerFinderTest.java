package org.waggle.executor.score.reward.math;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.spi.Verifier.UnfinishedReasoning;
import org.waggle.executor.score.reward.Judged;

/** Which of the numbers of a text is its answer. */
class AnswerFinderTest {
    private static double score(String reference, String answer) {
        return Judged.by(new MathAnswer(UnfinishedReasoning.ZERO), Judged.problem(reference), answer);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '~', textBlock = """
            35 ~ 30 ~ 'try \\boxed{30}, no.\n</think>\n\nThe total is **35**.'
            35 ~ 30 ~ <think>\\boxed{30}?</think> <answer>35</answer>
            """)
    void whatIsThoughtIsNoAnswer(String right, String wrong, String answer) {
        assertThat(score(right, answer)).isEqualTo(1);
        assertThat(score(wrong, answer)).isZero();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '~', textBlock = """
            5\\text{ hours }20\\text{ minutes} ~ \\boxed{5\\text{ hours }20\\text{ minutes}}
            5\\text{ hours }20\\text{ minutes} ~ It takes $\\boxed{5\\text{ hours } 20\\text{ minutes}}$.
            \\boxed{3\\text{ remainder }2} ~ 3\\text{ remainder }2
            2/3 cup ~ \\boxed{2/3 cup}
            ABC_{16} ~ \\boxed{ABC_{16}}
            """)
    void equalTextsAreRightWhateverTheySay(String reference, String answer) {
        assertThat(score(reference, answer)).isEqualTo(1);
        assertThat(score(reference, reference)).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '~', textBlock = """
            3 1/2 ~ 31/2
            46 ~ \\boxed{46} million
            46 ~ \\boxed{46} or \\boxed{47}
            """)
    void textsThatOnlyLookEqualAreNot(String reference, String answer) {
        assertThat(score(reference, answer)).isZero();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '~', textBlock = """
            18 ~ 20 ~ The answer should be 18, not 20.
            18 ~ 20 ~ It is not 20 but 18.
            18 ~ 20 ~ He has 18 apples instead of 20.
            36 ~ 3 ~ Total: 36 eggs (3 dozen).
            45 ~ 60 ~ The final price after the discount is $45.00 (originally $60.00).
            18 ~ 9 ~ The answer is 18 (9 + 9 = 18).
            18 ~ 162 ~ Answer: 18 (9 + 9)
            14 ~ 2 ~ The answer is 2 (3 + 4).
            30 ~ 10 ~ It is 30 (3 x 10).
            5/6 ~ 0.83 ~ The sum is 5/6 ≈ 0.83.
            23 ~ 22.5 ~ He needs 22.5 ≈ 23 buses.
            (1,2) ~ 3 ~ For x = 3 the point is (1,2).
            """)
    void aRemarkIsNoAnswer(String right, String wrong, String answer) {
        assertThat(score(right, answer)).isEqualTo(1);
        assertThat(score(wrong, answer)).isZero();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '~', textBlock = """
            x>3 ~ 3 ~ So x > 3.
            y=2x+3 ~ 3 ~ So y = 2x + 3.
            2\\sqrt{3} ~ 2 ~ The answer is 2*sqrt(3).
            21 ~ 4 ~ So it is 3 * (3 + 4).
            \\{1,3\\} ~ 3 ~ The set is {1, 3}.
            12, 3 ~ 12 ~ The answer is 12 apples and 3 pears.
            3, 4 ~ 4 ~ x is 3 and y is 4.
            5 ~ 4 ~ He runs 20/4 = 5 m/s.
            20 ~ -20 ~ With plan B - 20 dollars.
            24 ~ 3 ~ He eats 3 pies and 24 cookies remain.
            5 ~ 10 ~ Thus 2x = 10 and x = 5.
            50 ~ 20 ~ The price rose from 20 to 50.
            """)
    void aFormulaOrListInWordsCountsAsAWhole(String right, String wrong, String answer) {
        assertThat(score(right, answer)).isEqualTo(1);
        assertThat(score(wrong, answer)).isZero();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '~', textBlock = """
            5 ~ It takes 3 to 5 hours.
            3 ~ It takes 3 to 5 hours.
            12 ~ The answer is 12 apples, 5 plums and 3 pears.
            20 ~ The answer is not 20.
            5 ~ The answer is 5 remainder 2.
            7 ~ So 17 ≡ 3 (mod 7).
            """)
    void whereNoNumberIsTheAnswerNoneCounts(String reference, String answer) {
        assertThat(score(reference, answer)).isZero();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '~', textBlock = """
            12 ~ \\boxed{12^\\circ\\text{C}}
            12 ~ It is 12°C.
            12 ~ \\boxed{12\\;}
            12 ~ \\boxed{\\bf 12}
            12 ~ \\boxed{\\approx 12}
            12 ~ \\boxed{B. 12}
            12 ~ \\boxed{\\textbf{(B) }12}
            101_2 ~ \\boxed{101_{two}}
            101_2 ~ \\boxed{101_{\\text{two}}}
            600000 ~ The answer is 6 x 10^5.
            """)
    void whatIsThereForTheEyeChangesNothing(String reference, String answer) {
        assertThat(score(reference, answer)).isEqualTo(1);
    }
}
