package org.waggle.executor.score.reward;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.Completion;
import org.waggle.common.spi.Verifier.UnfinishedReasoning;
import org.waggle.executor.Examples;

class FormatTagsTest {
    private static final FormatTags REWARD = new FormatTags(List.of("think", "answer"), UnfinishedReasoning.ZERO);

    @Test
    void theTagsStandInTheirOrderWithNothingAround() {
        assertThat(Judged.by(
                        REWARD,
                        "<think>a\nb</think><answer>4</answer>",
                        " <think></think>\n\n<answer></answer>\n",
                        "<answer>4</answer><think>a</think>",
                        "So <think>a</think><answer>4</answer>",
                        "<think>a</think> so <answer>4</answer>",
                        "<think>a</think><answer>4</answer>."))
                .containsExactly(1, 1, 0, 0, 0, 0);
    }

    @Test
    void everyTagIsOpenedAndClosedOnce() {
        assertThat(Judged.by(
                        REWARD,
                        "<think>a</think>",
                        "<think>a</think><answer>4",
                        "<think>a</think><think>b</think><answer>4</answer>",
                        "<think>a<think></think><answer>4</answer>",
                        "<think>a<answer>4</answer></think>",
                        "</think>a<think><answer>4</answer>",
                        ""))
                .containsExactly(0, 0, 0, 0, 0, 0, 0);
    }

    @Test
    void whatThePromptLeftOpenIsOpenedAndMustBeClosed() {
        Completion closing = Examples.completion(0, "So it is 4.</think><answer>4</answer>");
        Completion again = Examples.completion(0, "<think>4</think><answer>4</answer>");

        assertThat(REWARD.score(Examples.PROBLEM, closing)).isZero();
        assertThat(REWARD.score(Examples.PROBLEM, closing.with("opened", "<think>")))
                .isEqualTo(1);
        assertThat(REWARD.score(Examples.PROBLEM, again.with("opened", "<assistant>")))
                .isEqualTo(1);
        assertThat(REWARD.score(Examples.PROBLEM, again.with("opened", "<think>")))
                .isZero();
    }

    @Test
    void tagsThatMeanNothingAreRefused() {
        assertThatThrownBy(() -> new FormatTags(List.of(), UnfinishedReasoning.ZERO))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("Invalid tags: [] (must name at least one tag)");
        assertThatThrownBy(() -> new FormatTags(List.of("a", "a"), UnfinishedReasoning.ZERO))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("Invalid tags: [a, a] (must be unique)");
        assertThatThrownBy(() -> new FormatTags(List.of("<a>"), UnfinishedReasoning.ZERO))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("Invalid tags: <a> (must be letters, digits, '_', '-')");
    }
}
