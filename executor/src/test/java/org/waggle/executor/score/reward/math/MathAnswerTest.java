package org.waggle.executor.score.reward.math;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.spi.Verifier.UnfinishedReasoning;
import org.waggle.executor.score.reward.Judged;

@Tag("slow")
class MathAnswerTest {
    private static double score(String reference, String answer) {
        return Judged.by(new MathAnswer(UnfinishedReasoning.ZERO), Judged.problem(reference), answer);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '~', textBlock = """
            2 ~ The answer is 2.0
            5 ~ So the answer is 5. I am 100% sure of it.
            5 ~ **Answer:** $5$, since $10/2=5$ and 10 is even.
            10000 ~ \\boxed{10,\\!000}
            \\frac{1}{2} ~ $\\frac{2}{4}$
            1\\frac12 ~ $\\frac{3}{2}$
            -1.25 ~ $-1\\frac14$
            3.5 ~ $3 1/2$
            \\frac{1}{\\sqrt2} ~ so \\boxed{\\frac{\\sqrt{2}}{2}}.
            1{,}234.5 ~ It costs 1,234.50 in all.
            1,22 ~ 1.22
            \\$5.00 ~ $5
            30^\\circ ~ $30$
            12 \\text{ apples} ~ 12
            46 million ~ 46,000,000
            46 million ~ \\boxed{46 million}
            46000000 ~ \\boxed{\\$46\\text{ million dollars}}
            500000 ~ The answer is .5 million.
            500000 ~ It is 5 hundred thousand.
            1000000000 ~ 1 000 million
            46 ~ \\(46\\)
            46000 ~ So **46** thousand people.
            1.5\\text{ million} ~ \\boxed{1500000}
            2,300 ~ $2.3$ thousand
            50\\% ~ 1/2
            28\\% ~ $28$ percent
            28\\% ~ \\boxed{28 percent}
            5 ~ \\boxed{5 cm}
            34 ~ Final Answer: The largest of them all is 34.
            1/3 ~ $x = 1/3 \\approx 0.33$
            -3 ~ It is minus 3.
            7! ~ \\boxed{5040}
            10^{30} ~ 1000000000000000000000000000000
            3+2i ~ $2i+3$
            -\\frac{1}{3} ~ -0.333333
            \\pi ~ 3.141593
            \\frac{2}{3} ~ 0.6666666
            """)
    void numbersAreComparedByValue(String reference, String answer) {
        assertThat(score(reference, answer)).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '~', textBlock = """
            (x+1)^2 ~ $x^2+2x+1$
            \\sqrt{8} ~ $2\\sqrt{2}$
            e^{i\\pi} ~ -1
            \\sin^2 x+\\cos^2 x ~ 1
            \\log_2 8 ~ 3
            \\ln e^2 ~ $2$
            \\sqrt[3]{x} ~ $x^{1/3}$
            \\binom{5}{2} ~ 10
            |x| ~ $\\sqrt{x^2}$
            \\lfloor 2.7 \\rfloor ~ 2
            \\frac{a}{b} ~ $a/b$
            x_1+x_{2} ~ $x_2 + x_1$
            xy+1 ~ $1 + yx$
            """)
    void expressionsAreComparedAsFunctions(String reference, String answer) {
        assertThat(score(reference, answer)).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '~', textBlock = """
            f(x)=2x+1 ~ $2x + 1$
            x=5 ~ 5
            5 ~ $y = 3+2 = 5$
            2x = 10 ~ $x=5$
            x < 3 ~ $3 > x$
            -x > -3 ~ $x<3$
            x \\le 3 ~ $(-\\infty, 3]$
            0 < x < 1 ~ $(0,1)$
            x \\in [0,1] ~ $[0, 1]$
            x=\\pm 2 ~ $x=2$ or $x=-2$
            \\{1,2\\} ~ The roots are $2$ and $1$.
            \\{2\\} ~ 2
            (1,2) ~ $1, 2$
            (0.5, \\frac{1}{3}) ~ \\boxed{\\left(\\frac{1}{2},\\frac{2}{6}\\right)}
            [0,1]\\cup[2,3] ~ $[2,3] \\cup [0,1]$
            \\emptyset ~ $\\{\\}$
            \\begin{bmatrix}1\\\\2\\end{bmatrix} ~ \\boxed{\\begin{pmatrix}1\\\\ 4/2\\end{pmatrix}}
            B ~ \\boxed{\\text{(B)}}
            \\{1,2\\} ~ \\boxed{1} and \\boxed{2}
            {1,2,3} ~ \\boxed{3,2,1}
            (p,q)=(3,2) ~ $(3,2)$
            AB=4, CD=5 ~ $4, 5$
            7:32 ~ $S_1:S_2=7:32$
            \\begin{pmatrix}1&2\\end{pmatrix} ~ $\\left[\\begin{array}{cc}1 & 2\\end{array}\\right]$
            \\text{Yes} ~ \\boxed{yes}
            \\text{Paris} ~ $Paris$
            """)
    void structuresAreComparedPartByPart(String reference, String answer) {
        assertThat(score(reference, answer)).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '~', textBlock = """
            46 ~ 146
            46 ~ \\boxed{46 million}
            46 ~ The answer is $46$ billion.
            46 million ~ 46
            46 million ~ 46 billion
            5 ~ 5 hundredths of 100
            46 ~ $$46$$ million
            46 ~ 4.6
            46 ~ -46
            46 ~ ''
            3 ~ minus 3
            2 ~ \\boxed{2abc+1}
            AB=4, CD=5 ~ $5, 4$
            1/3 ~ 0.33
            1/3 ~ 0.333334
            1/3 ~ 0.33333
            0.5 ~ 0.5000001
            0.0000001 ~ 0
            1 ~ 0.999999
            \\sqrt{2} ~ 1.414
            10^{30} ~ $10^{30}+1$
            1 ~ $1 + 10^{-200}$
            2 ~ \\boxed{3} or 2
            5 ~ $5 = 6$
            -1/4 ~ $-1\\frac{1}{4}$
            3 1/2 ~ 1.5
            1.5 ~ $3 1/2$
            """)
    void wrongNumbersNeverCount(String reference, String answer) {
        assertThat(score(reference, answer)).isZero();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '~', textBlock = """
            x ~ $y$
            x^2 ~ $x^3$
            |x| ~ $x$
            x=1 ~ $y=1$
            x=1, y=2 ~ $x=2, y=1$
            x<3 ~ $x \\le 3$
            x<3 ~ $x>3$
            (1,2) ~ $(2,1)$
            [0,1) ~ $(0,1]$
            \\{1,2\\} ~ $\\{1,2,3\\}$
            \\begin{pmatrix}1&2\\end{pmatrix} ~ $\\begin{pmatrix}1\\\\2\\end{pmatrix}$
            listen ~ $silent$
            """)
    void wrongStructuresNeverCount(String reference, String answer) {
        assertThat(score(reference, answer)).isZero();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "$$\\begin{pmatrix}1&2\\\\3&4\\end{pmatrix}$$",
                "\\boxed{\\frac{\\sqrt[3]{x_{12}}}{\\log_2 8}}",
                "The answer is $\\left(\\text{ab}, \\lfloor |1.5e3| \\rfloor\\right] \\cup \\{2\\}$"
            })
    void aCompletionThatIsCutOffAnywhereIsWrongWithoutAnError(String whole) {
        for (int end = 0; end < whole.length(); end++) {
            assertThat(score("77", whole.substring(0, end))).isZero();
            assertThat(score("77", whole.substring(0, end) + "$")).isZero();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '~', textBlock = """
            4 ~ He has $9 and a cap costs $5, so he can keep 4 of them.
            51 ~ She pays $18 for the hat and $33 for the coat, so she pays $51 in all.
            90000 ~ The gain is $340,000 - $250,000 = $90,000
            24 ~ He sells 8 cups for $3 each, 8 * 3 = $24 a week.
            24 ~ That makes 8 * 3 = $<<8*3=24>>24.
            7 ~ A pen costs $3 and a book $2, so $x=7$.
            8 ~ Since $x=5$ and a pen costs $3, he pays $8.
            6 ~ The prices are \\$4 and \\$2. She pays \\$6.
            $1,250 ~ It costs 1250 dollars.
            42 ~ US$42
            42 ~ It costs **$42**.
            -42 ~ He lost: -$42
            1200.50 ~ Das kostet €1.200,50
            100000 ~ It costs ₹1,00,000.
            3000000 ~ It sold for $3M.
            70000 ~ He earns $70k.
            5.06 ~ It costs $5 and 6 cents.
            46 ~ It costs 46 cents.
            $0.46 ~ It costs 46 cents.
            """)
    void pricesInProseAreNoFormulas(String reference, String answer) {
        assertThat(score(reference, answer)).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '~', textBlock = """
            9 ~ He has $9 and a cap costs $5, so he can keep 4 of them.
            18 ~ She pays $18 for the hat and $33 for the coat, so she pays $51 in all.
            42 ~ He lost: -$42
            70 ~ He earns $70k.
            3 ~ It sold for $3M.
            1.2 ~ Das kostet €1.200,50
            1 ~ It costs 1,00,000.
            $46 ~ It costs 46 cents.
            """)
    void noOtherPriceCounts(String reference, String answer) {
        assertThat(score(reference, answer)).isZero();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '~', textBlock = """
            28 ~ It fell by 28%.
            28 ~ \\boxed{28}\\%
            28% ~ 28
            28% ~ 0.28
            6.17 ~ \\boxed{6.17} percent
            73_8 ~ \\boxed{73_{8}}
            73_8 ~ \\boxed{73}
            2AF_{16} ~ The answer is $2AF_{16}$.
            14 ~ $\\text{14}$
            12 ~ \\boxed{12\\text{ cm}^2}
            12 ~ \\boxed{12 \\mathrm{km} / \\mathrm{h}}
            12 ~ 12 km/h
            500000 ~ $\\frac{1}{2}$ million
            46000000 ~ \\boxed{46} million
            3:30 ~ He arrives at 3:30.
            16:9 ~ The ratio is 16:9.
            2.5 ~ He needs 2½ cups.
            1500 ~ It is 1.5e3.
            2\\pi ~ So it is 2π.
            2\\sqrt{3} ~ So it is 2√3.
            -5 ~ It is –5.
            500000 ~ 5 lakh
            8:34 \\text{ p.m.} ~ It is 8:34 PM.
            """)
    void signsThatTheQuestionImpliesMayBeLeftOut(String reference, String answer) {
        assertThat(score(reference, answer)).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '~', textBlock = """
            0.5 ~ 0.5%
            0.28 ~ 28.1%
            73_8 ~ \\boxed{73_9}
            73_8 ~ \\boxed{59}
            59 ~ \\boxed{73_8}
            73 ~ \\boxed{73_8}
            2AF_{16} ~ $2FA_{16}$
            1/2 ~ $\\frac{1}{2}$ million
            46 ~ \\boxed{46} million
            2 ~ \\boxed{2 x}
            2 ~ The answer is 2x.
            3 ~ He arrives at 3:30.
            9 ~ The ratio is 16:9.
            2 ~ He needs 2½ cups.
            10 ~ So it is 10².
            1.5 ~ It is 1.5e3.
            2 ~ So it is 2π.
            3 ~ So it is √3.
            5 ~ It is ±5.
            5 ~ It is –5.
            3:30 ~ 4:40
            8:34 p.m. ~ It is 8:34 a.m.
            12 ~ It takes 10-12 days.
            19 ~ He had COVID-19.
            """)
    void signsThatSayOtherwiseCount(String reference, String answer) {
        assertThat(score(reference, answer)).isZero();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '~', textBlock = """
            -4,2 ~ The roots are $\\boxed{-4,2}$.
            -4, 2 ~ The roots are -4 and 2.
            4, 7 ~ x = 4 and y = 7
            x=4, y=7 ~ So x = 4 and y = 7.
            4, 7 ~ The answer is $4$ and $7$.
            27,54,108 ~ \\boxed{54,27,108}
            [0,1) ~ So the interval is [0,1).
            3 hours 20 minutes ~ It takes 3 hours and 20 minutes.
            """)
    void answersOfSeveralPartsCountAsAWhole(String reference, String answer) {
        assertThat(score(reference, answer)).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '~', textBlock = """
            4, 7 ~ 7
            7 ~ x = 4 and y = 7
            4 ~ The answer is $4$ and $7$.
            7 ~ x = 4 or x = 7
            4, 7 ~ x = 7 and y = 4
            20 ~ It takes 3 hours 20 minutes.
            3 ~ \\boxed{46 apples and 3 pears}
            [0,1) ~ So the interval is (0,1].
            """)
    void halfOfAnAnswerIsNone(String reference, String answer) {
        assertThat(score(reference, answer)).isZero();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '~', textBlock = """
            8 ~ To answer this, take 5 apples. Then he has 8.
            42 ~ 'Answer: First, 5 + 3 = 8.\nThen 8 + 34 = 42.'
            15 ~ The answer is 5 x $3 = $15.
            42 ~ '#### 42\n\nQuestion: What is 5 + 6? 11'
            42 ~ '#### Step 2: add 3\nThat gives 42'
            C ~ The answer is (C).
            no solution ~ \\boxed{no solution}
            """)
    void theAnswerIsWhatIsAnnounced(String reference, String answer) {
        assertThat(score(reference, answer)).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '~', textBlock = """
            0 ~ 5 kg ~ 5 g
            0 ~ 5 kg ~ It is not 5 kg. The answer is 5 grams.
            0 ~ 5\\text{ kg} ~ \\boxed{5\\,\\mathrm{g}}
            0 ~ 12 hours ~ It takes $\\boxed{12}$ minutes.
            0 ~ \\frac{1}{2}\\text{ m} ~ So it is 0.5 km long.
            0 ~ 5 kg ~ 5000 g
            1 ~ 5 kg ~ It weighs 5 Kilograms.
            1 ~ 5 kg ~ Each of the 1000 weighs 5 g, so \\boxed{5}.
            1 ~ 5 kg ~ It weighs 5 kg (5000 g).
            1 ~ 5 cm ~ There are 5 in all.
            1 ~ 5 ~ 5 g
            1 ~ 5 ml ~ \\boxed{5\\text{ cm}^3}
            1 ~ 60 km/h ~ 60 kilometres per hour
            1 ~ 300 minutes ~ $5\\text{ hours} \\times 60 = 300$
            1 ~ 'It takes 3 hours.\n#### 180' ~ 180 minutes
            """)
    void aUnitCountsIfBothFinalAnswersHaveOne(int expected, String reference, String answer) {
        assertThat(score(reference, answer)).isEqualTo(expected);
    }

    @Test
    void ofALongTextTheLastBoxOrTheEndIsRead() {
        String much = "He has 5 pens. ".repeat(10_000);
        assertThat(score("46", much + "So 46.")).isEqualTo(1);
        assertThat(score("46", much + "\\boxed{46} " + much)).isEqualTo(1);
        assertThat(score("5", much + "\\boxed{46} " + much)).isZero();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "9^{9^{9^{9}}}",
                "$1/0$",
                "$100000!$",
                "$0^{0}$",
                "\\frac",
                "$x_{$",
                "$\\begin{matrix}$",
                "1e999999999",
                "$\\sin(10^{400})$",
                "$\\log 0$"
            })
    void whatHasNoValueIsWrongAtOnce(String answer) {
        assertThat(score("46", answer)).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"(", "\\boxed{", "$", "1 ", "1+", "-", "\\sqrt", "{", "answer: ", "\\[", "$x$ and "})
    void longNonsenseIsWrongAtOnce(String piece) {
        assertThat(score("46", piece.repeat(20_000))).isZero();
    }
}
