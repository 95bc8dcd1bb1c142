package org.waggle.research.judge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Origin;
import org.waggle.common.data.Problem;
import org.waggle.common.data.StopReason;
import org.waggle.common.data.TokenTrace;
import org.waggle.common.spi.Verifier.UnfinishedReasoning;
import org.waggle.executor.score.reward.judge.VerdictForm;

class VerdictRewardTest {
    private static double score(VerdictForm form, String answer, String text) {
        return new VerdictReward(form, UnfinishedReasoning.ZERO)
                .score(
                        new Problem("1", "?", answer, Map.of()),
                        new Completion(
                                0,
                                new int[0],
                                text,
                                TokenTrace.sampled(new float[0], new float[0], new float[0]),
                                StopReason.END_OF_SEQUENCE,
                                Origin.PROMPT,
                                Map.of()));
    }

    @ParameterizedTest
    @CsvSource({"yes, 'It adds up.\nYes.', 1", "yes, no, 0", "no, NO, 1", "no, 'no, I think', 0", "no, '', 0"})
    void aVerdictAloneMustBeTheAnswer(String answer, String text, double score) {
        assertThat(score(new VerdictForm.YesNo(), answer, text)).isEqualTo(score);
    }

    @ParameterizedTest
    @CsvSource({"'7, 3', 1", "'10, 9', 1", "'3, 7', 0", "'5, 5', 0", "7, 0", "'7, 3, 1', 0"})
    void ofSeveralTheBetterMustBeHigher(String text, double score) {
        assertThat(score(new VerdictForm.Grade(1, 10), "10, 1", text)).isEqualTo(score);
    }

    @Test
    void anAnswerThatIsNoVerdictIsRefused() {
        assertThatThrownBy(() -> score(new VerdictForm.YesNo(), "8", "yes"))
                .hasMessageContaining("Invalid answer: 8 of problem 1 (must be a verdict: yes or no)");
    }
}
