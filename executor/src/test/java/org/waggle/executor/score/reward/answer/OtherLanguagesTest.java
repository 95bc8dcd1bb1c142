package org.waggle.executor.score.reward.answer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.spi.CompletionReward;
import org.waggle.common.spi.Verifier.UnfinishedReasoning;
import org.waggle.executor.score.reward.ExactMatch;
import org.waggle.executor.score.reward.Judged;
import org.waggle.executor.score.reward.Numeric;
import org.waggle.executor.score.reward.math.MathAnswer;

class OtherLanguagesTest {
    private static final CompletionReward MATH = new MathAnswer(UnfinishedReasoning.ZERO);
    private static final CompletionReward NUMERIC =
            new Numeric(0, false, Numeric.Reading.LAST, UnfinishedReasoning.ZERO);
    private static final CompletionReward EXACT = new ExactMatch(true, UnfinishedReasoning.ZERO, true);

    private static double score(CompletionReward reward, String truth, String text) {
        return Judged.by(reward, Judged.problem(truth), text);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '~', textBlock = """
            B ~ C ~ 【答案】B
            B ~ C ~ 【解析】C项错误。<eoe>【答案】：B<eoa>
            B ~ C ~ 所以答案是B。
            B ~ C ~ 答案为选项B，因为3大于2。
            B ~ C ~ C不成立，故选：B．
            B ~ C ~ 【答案】B．①③
            B ~ C ~ 正解はBです。
            B ~ C ~ 정답은 B입니다.
            B ~ C ~ Die richtige Antwort ist B.
            B ~ C ~ La respuesta correcta es la opción B.
            B ~ C ~ La bonne réponse est la B.
            B ~ C ~ Ответ: B
            B ~ C ~ सही उत्तर B है।
            B ~ C ~ Oikea vastaus: B
            2/7 ~ 7 ~ 所以答案是2/7。
            -5 ~ 5 ~ 答えは-5です。
            -5 ~ 5 ~ 答案是－5。
            18 ~ 8 ~ \\boxed{１８}
            18 ~ 8 ~ \\boxed{18\\text{元}}
            18 ~ 9 ~ 答案是18。验算：18 / 2 = 9。
            18 ~ 9 ~ Die Antwort lautet 18, denn die Hälfte ist 9.
            18 ~ 20 ~ 是18，不是20。
            18 ~ 20 ~ Es sind 18 und nicht 20.
            5 ~ 3 ~ Tom has 3 apples, Dan 5.
            20 ~ 5 ~ 答：买5支笔需要20元。
            1, 2 ~ 2 ~ \\boxed{1\\text{或}2}
            """)
    void mathReadsTheAnswerAsInEnglish(String right, String wrong, String text) {
        assertThat(score(MATH, right, text)).isEqualTo(1);
        assertThat(score(MATH, wrong, text)).isZero();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '~', textBlock = """
            18 ~ 8 ~ উত্তর হল ১৮।
            3.5 ~ 5 ~ الإجابة هي ٣٫٥
            1000 ~ 0 ~ 合計は１，０００円です。
            -5 ~ 5 ~ 气温是-5度。
            70000 ~ 7 ~ 利润是7万美元。
            15000 ~ 5000 ~ 一共1万5000元。
            350000000 ~ 3 ~ 3억 5000만 원입니다.
            5 ~ 5000 ~ 它重5千克。
            70000 ~ 70 ~ Der Gewinn beträgt 70.000 Dollar.
            1234.50 ~ 234.5 ~ Le total est de 1 234,50 € TTC.
            70000 ~ 7 ~ Son 70.000 personas.
            70000 ~ 70 ~ Ответ: 70 000 долларов.
            70000 ~ 70 ~ Ответ: 70 тысяч.
            70000 ~ 70 ~ Ganó 70 mil dólares.
            1500000 ~ 1.5 ~ Es sind 1,5 Millionen.
            3.5 ~ 5 ~ Es sind 3,5 Liter.
            -3.5 ~ 3.5 ~ Das Ergebnis ist -3,5.
            ４２ ~ ４ ~ It is 42.
            1.200 ~ 1.201 ~ It is 1200.
            1125 ~ 1.125 ~ It is 1125.
            """)
    void bothVerifiersReadDigitsScalesAndGroups(String right, String wrong, String text) {
        for (CompletionReward reward : List.of(MATH, NUMERIC)) {
            assertThat(score(reward, right, text)).as("%s", reward).isEqualTo(1);
            assertThat(score(reward, wrong, text)).as("%s", reward).isZero();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '~', textBlock = """
            12 ~ 答案是11或12。
            11 ~ 答案是11个或者12个。
            12 ~ Die Antwort ist 11 oder 12.
            12 ~ La respuesta es 11 o 12.
            12 ~ Ответ: 11 яблок или 12 яблок.
            12 ~ 答えは11か12です。
            12 ~ 答案不是12
            12 ~ La réponse n'est pas 12.
            12 ~ 答えは12ではありません。
            12 ~ उत्तर 12 नहीं है।
            A ~ 答案是A或B。
            B ~ Die Antwort ist A oder B.
            B ~ 答案不是B。
            A ~ 【答案】AB
            A ~ 【答案】: A, C <eoa>
            """)
    void hedgesAndDenialsAreNoAnswers(String truth, String text) {
        assertThat(score(MATH, truth, text)).isZero();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '~', quoteCharacter = '"', textBlock = """
            0 ~ 12以上
            0 ~ 答えは12以上です。
            0 ~ 合計は12個以下です。
            0 ~ 答えは $12$ 未満です。
            0 ~ りんごは12個より多いです。
            0 ~ \\boxed{12\\text{以上}}
            0 ~ 答案是12以上。
            0 ~ 정답은 12 이상입니다.
            0 ~ 사과는 12개보다 많습니다.
            0 ~ Cevap 12'den fazladır.
            0 ~ Cevap 12 veya daha fazla.
            0 ~ उत्तर 12 से अधिक है।
            0 ~ कुल 12 या उससे कम है।
            0 ~ উত্তর ১২-এর বেশি।
            0 ~ సమాధానం 12 కంటే ఎక్కువ.
            0 ~ Die Antwort ist 12 oder mehr.
            0 ~ The answer is 12 or more apples.
            0 ~ 정답은 12 초과입니다.
            0 ~ 합계는 12를 초과합니다.
            0 ~ It must be 12 or more
            0 ~ She needs a bus. There are 12 seats or more.
            1 ~ She must sell 12 tickets or more.
            1 ~ She must sell \\boxed{12} tickets or more.
            1 ~ He needs \\(\\boxed{12}\\) or higher.
            1 ~ 예산을 12달러 초과했습니다
            1 ~ La réponse est 12 ou plus précisément douze.
            1 ~ バスは12台以上必要です。
            1 ~ 10以上なので、答えは12です。
            1 ~ 答えは12です。以上です。
            1 ~ 答えは12個で姉より多いです。
            1 ~ 答案是12，以下是步骤。
            1 ~ 答案是 12 以上是我的解答
            1 ~ राम के पास श्याम से 12 अधिक हैं।
            1 ~ xは\\boxed{12}より大きい。
            """)
    void aBoundAfterANumberCountsAsOneBeforeIt(double expected, String text) {
        assertThat(score(MATH, "12", text)).isEqualTo(expected);
        assertThat(score(NUMERIC, "12", text)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"12以上, 12以下", "12未満, 12より大きい", "大于12, 小于12"})
    void aGroundTruthThatIsABoundMatchesItselfButNotItsOpposite(String truth, String opposite) {
        assertThat(score(MATH, truth, truth)).isOne();
        assertThat(score(MATH, truth, opposite)).isZero();
    }

    @Test
    void numericCreditsNoNumberThatIsDeniedOrOneOfTwo() {
        for (String text : List.of(
                "11 oder 12",
                "11 or 12",
                "Die Antwort ist nicht 12.",
                "Die Antwort ist weniger als 12",
                "La respuesta es más de 12.",
                "答案小于12",
                "The answer is not 12.",
                "It cannot be 12",
                "less than 12")) {
            assertThat(score(NUMERIC, "12", text)).as(text).isZero();
        }
        assertThat(score(NUMERIC, "12", "So x must be greater than \\boxed{12}."))
                .isOne();
        assertThat(score(NUMERIC, "12", "It is not 11, but 12.")).isEqualTo(1);
        assertThat(score(NUMERIC, "0.5", "It is 1/2 or 0.5.")).isEqualTo(1);
    }

    @Test
    void exactMatchReadsDigitsAndFinalMarksOfEveryScript() {
        assertThat(score(EXACT, "是", "是。")).isEqualTo(1);
        assertThat(score(EXACT, "42", "４２")).isEqualTo(1);
        assertThat(score(EXACT, "Café", "CAFE\u0301 !")).isEqualTo(1);
        assertThat(score(EXACT, "Straße", "STRASSE")).isEqualTo(1);
        assertThat(score(EXACT, "istanbul", "İstanbul")).isEqualTo(1);
        assertThat(score(EXACT, "是", "不是。")).isZero();
        assertThat(score(EXACT, "x2", "x²")).isZero();
    }

    @Test
    void theScriptOfItsDigitsChangesNoScoreOfAnyText() {
        String[] parts = ("7|12|000|.|,| |\n|-|/|=|$|}|\\boxed{|\\text{|B|万|千克|或|答案|是|不是|。|：| oder | million"
                        + "|Antwort| ist |answer is |😀|\ud83d")
                .split("\\|");
        SplittableRandom random = new SplittableRandom(1);
        double credit = 0;
        for (int i = 0; i < 2000; i++) {
            StringBuilder text = new StringBuilder();
            random.ints(random.nextInt(9), 0, parts.length)
                    .mapToObj(part -> parts[part])
                    .forEach(text::append);
            String bengali = text.toString().replace('7', '৭').replace('0', '০');
            for (CompletionReward reward : List.of(MATH, NUMERIC)) {
                double score = score(reward, "7", text.toString());
                assertThat(score(reward, "7", bengali)).as(bengali).isEqualTo(score);
                credit += score;
            }
        }
        assertThat(credit).isPositive();
    }
}
