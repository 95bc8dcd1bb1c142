package org.waggle.executor.score;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Group;
import org.waggle.common.data.StopReason;
import org.waggle.common.spi.Verifier.UnfinishedReasoning;
import org.waggle.executor.Examples;
import org.waggle.executor.score.reward.Finished;
import org.waggle.executor.score.reward.math.MathAnswer;

class CutAnswersTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        First we add 1 and | LENGTH | true | 1
        First we add 1 and | LENGTH | false | 0
        First we add 1 and | END_OF_SEQUENCE | true | 0
        So \\boxed{3}. Next question: what | LENGTH | true | 0
        <think>First we add 1 and | LENGTH | false | 1
        """)
    void aCompletionCountsIfTheLimitKeptItFromAnswering(String text, StopReason stop, boolean isCompared, int cut) {
        Group group = Examples.group(Examples.PROBLEM, text);
        Completion whole = group.completions().get(0);
        Completion ended = new Completion(0, whole.tokens(), text, whole.trace(), stop, whole.origin(), whole.extra());

        assertThat(CutAnswers.of(group.with(List.of(ended)), isCompared)).isEqualTo(new CutAnswers(cut, 1));
    }

    @Test
    void onlyAVerifierOfTheGroundTruthComparesAnswers() {
        assertThat(CutAnswers.areCompared(List.of(new Finished(), new MathAnswer(UnfinishedReasoning.ZERO))))
                .isTrue();
        assertThat(CutAnswers.areCompared(List.of(new Finished()))).isFalse();
    }
}
