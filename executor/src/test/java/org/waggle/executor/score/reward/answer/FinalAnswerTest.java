package org.waggle.executor.score.reward.answer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.data.Completion;
import org.waggle.common.data.StopReason;
import org.waggle.common.spi.CompletionReward;
import org.waggle.common.spi.Verifier.UnfinishedReasoning;
import org.waggle.executor.Examples;
import org.waggle.executor.score.reward.ExactMatch;
import org.waggle.executor.score.reward.FormatTags;
import org.waggle.executor.score.reward.JsonSchemaMatch;
import org.waggle.executor.score.reward.Judged;
import org.waggle.executor.score.reward.Numeric;
import org.waggle.executor.score.reward.Regex;
import org.waggle.executor.score.reward.math.MathAnswer;

class FinalAnswerTest {
    private static final UnfinishedReasoning ZERO = UnfinishedReasoning.ZERO;
    private static final List<CompletionReward> OF_NUMBERS =
            List.of(new MathAnswer(ZERO), new Numeric(0, false, Numeric.Reading.LAST, ZERO));
    private static final List<CompletionReward> ALL = List.of(
            OF_NUMBERS.get(0),
            OF_NUMBERS.get(1),
            new ExactMatch(true, ZERO, true),
            new Regex("^10$", Regex.Extent.PART, ZERO),
            new JsonSchemaMatch("{\"const\": 10}", ZERO));

    private static double score(CompletionReward reward, Completion completion) {
        return reward.score(Judged.problem("10"), completion);
    }

    private static double score(CompletionReward reward, String text) {
        return score(reward, Examples.completion(0, text));
    }

    private static Completion cut(String text) {
        Completion whole = Examples.completion(0, text);
        return new Completion(0, whole.tokens(), text, whole.trace(), StopReason.LENGTH, whole.origin(), Map.of());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "<think>\n%s\n</think>\n\n%s",
                "%s</think>%s",
                "[THINK]%s[/THINK]%s",
                "<|channel>thought\n%s<channel|>%s",
                "<reasoning>%s</reasoning>\n%s",
                "%2$s <Thinking>%1$s</Thinking>"
            })
    void everyVerifierReadsTheReplyAndNotTheReasoning(String form) {
        for (CompletionReward reward : ALL) {
            assertThat(score(reward, form.formatted("9", "10")))
                    .as("%s", reward)
                    .isEqualTo(1);
            assertThat(score(reward, form.formatted("10", "9")))
                    .as("%s", reward)
                    .isZero();
            assertThat(score(reward, form.formatted("10", ""))).as("%s", reward).isZero();
        }
    }

    @Test
    void aBlockThatThePromptOpenedIsReasoning() {
        Completion completion = Examples.completion(0, "9</reasoning> 10").with(Completion.OPENED, "<reasoning>");
        assertThat(ALL).allMatch(reward -> score(reward, completion) == 1);
    }

    @Test
    void checksOfTheFormatReadTheReasoningToo() {
        String text = "<think>9</think><answer>10</answer> 11";
        assertThat(score(new FormatTags(List.of("think", "answer"), ZERO), text.replace(" 11", "")))
                .isEqualTo(1);
        assertThat(score(new Regex("^<think>.*</think>", Regex.Extent.PART, ZERO), text))
                .isEqualTo(1);
        assertThat(ALL.subList(0, 3)).allMatch(reward -> score(reward, text) == 1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '~', textBlock = """
            1 ~ 10
            1 ~ So it is \\boxed{10}. Let me check: 3 + 4
            1 ~ 'The answer is 10.\n\nQuestion: What is 3 + 4'
            1 ~ 'The answer is x = 10 apples\nNext we take 3'
            1 ~ '#### 10\nQuestion: Tom has 3'
            1 ~ <answer> It is 10 </answer> and 3
            1 ~ 答案是10。验算：3
            0 ~ We add 7 and 3 to get 10
            0 ~ Answer: First we take the 10 apples. Then
            0 ~ The answer is 7 + 3 =
            0 ~ The answer is 9. No, wait, 7 + 3 = 10 and
            0 ~ 我们先算出10
            """)
    void aCompletionThatWasCutOffIsPaidOnlyForAnAnswerThatItStated(double expected, String text) {
        assertThat(OF_NUMBERS)
                .allSatisfy(reward -> assertThat(score(reward, cut(text))).isEqualTo(expected));
    }

    @ParameterizedTest
    @ValueSource(strings = {"First, you add the numbers: 7 + 3 = ", "Now we compute 10 +", "Next is 10 \\times"})
    void aCalculationThatBreaksOffIsNoAnswerHoweverTheCompletionEnded(String text) {
        assertThat(OF_NUMBERS).allMatch(reward -> score(reward, text) == 0);
    }
}
