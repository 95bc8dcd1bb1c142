package org.waggle.research.reward;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.spi.Verifier.UnfinishedReasoning;
import org.waggle.executor.score.reward.Judged;

class SingleAnswerTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        '3+4=7. <answer>\\boxed{7}</answer> '                   | 1
        <answer>\\boxed{7}</answer> Next problem: 1+1           | 0
        <answer>\\boxed{7}</answer><answer>\\boxed{2}</answer>  | 0
        \\boxed{8} <answer>\\boxed{7}</answer>                  | 0
        \\boxed{7} <answer>7</answer>                           | 0
        <answer>7</answer>                                      | 0
        """)
    void onlyOneFinalBoxedAnswerPasses(String completion, double expected) {
        assertThat(Judged.by(new SingleAnswer(UnfinishedReasoning.ZERO), completion))
                .containsExactly(expected);
    }
}
