package org.waggle.executor.score.reward;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.Problem;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Verifier.UnfinishedReasoning;
import org.waggle.executor.Examples;
import org.waggle.executor.score.reward.math.MathAnswer;

class ExactMatchTest {
    @Test
    void onlyTheAnswerScoresOneWhiteSpaceApart() {
        double[] scores = new ExactMatch(false, UnfinishedReasoning.ZERO, false)
                .score(Examples.group(Examples.PROBLEM, "2", " 2\n", "02", "2.0", "22", ""), Examples.CONTEXT)
                .values();
        assertThat(scores).containsExactly(1, 1, 0, 0, 0, 0);
    }

    @Test
    void normalizingIgnoresLetterCaseAndOneFinalMark() {
        Problem problem = new Problem("1", "Is it good?", "Yes", Map.of());

        double[] scores = new ExactMatch(false, UnfinishedReasoning.ZERO, true)
                .score(Examples.group(problem, "yes", " YES.\n", "Yes!", "Yes?", "Yes, it is.", "."), Examples.CONTEXT)
                .values();

        assertThat(scores).containsExactly(1, 1, 1, 0, 0, 0);
    }

    @Test
    void aProblemWithoutAnAnswerIsNamedAndNotScored() {
        Problem unanswered = new Problem("7", "1+1=", " ", Map.of());
        assertThatThrownBy(() -> new ExactMatch(false, UnfinishedReasoning.ZERO, false)
                        .score(Examples.group(unanswered, ""), Examples.CONTEXT))
                .isInstanceOf(RunException.class)
                .hasMessage("Missing value: answer of problem 7 (the reward exact-match needs the ground truth; set"
                        + " its column in task.columns)");
        assertThatThrownBy(() -> new MathAnswer(UnfinishedReasoning.ZERO)
                        .score(Examples.group(unanswered, "2"), Examples.CONTEXT))
                .isInstanceOf(RunException.class)
                .hasMessageContaining("the reward math needs the ground truth");
    }
}
