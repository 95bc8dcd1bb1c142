package org.waggle.executor.score;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Problem;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.recipe.FailedReward;
import org.waggle.common.spi.CompletionVerifier;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.Verifier.UnfinishedReasoning;
import org.waggle.executor.Examples;
import org.waggle.executor.score.reward.ExactMatch;
import org.waggle.executor.score.reward.Finished;
import org.waggle.executor.score.reward.math.MathAnswer;

class OwnRowsOnlyTest {
    private static final Reward MATH = new MathAnswer(UnfinishedReasoning.ZERO);

    private record Keyword(UnfinishedReasoning unfinishedReasoning) implements CompletionVerifier {
        @Override
        public double verify(Problem problem, Completion completion) {
            return completion.text().equals(problem.extra().get("keyword")) ? 1 : 0;
        }

        @Override
        public Set<String> neededColumns(Set<String> columns) {
            return Set.of("keyword");
        }
    }

    private static ScoredGroup scored(String answer, Map<String, String> extra) {
        Map<String, Reward> rewards = Map.of("math", MATH, "keyword", new Keyword(UnfinishedReasoning.ZERO));
        return ScoreWorker.summing(
                        new ChannelWorker(new TreeMap<>(rewards), 60, FailedReward.STOP, Examples.CONTEXT), "")
                .score(Examples.group(new Problem("p", "?", answer, extra), "2", "3"));
    }

    @Test
    void verifiersOfDifferentColumnsEachScoreTheirOwnRows() {
        assertThat(scored("2", Map.of()).rewards()).containsExactly(1, 0);
        assertThat(scored("", Map.of("keyword", "3")).rewards()).containsExactly(0, 1);
        assertThat(scored("2", Map.of("keyword", "2")).rewards()).containsExactly(2, 0);
        assertThat(scored("2", Map.of()).summary().samples().get(0).channels()).containsEntry("keyword", Double.NaN);
    }

    @Test
    void aCompletionIsDroppedWithAReasonIfNoneApplies() {
        assertThat(scored("", Map.of()).group().completions().get(0).extra().get(ScoredGroup.FAILURE))
                .startsWith("No reward applies");
    }

    @Test
    void aMissingAnswerRemainsAnErrorIfNoOtherVerifierCouldScoreTheRow() {
        Map<String, Reward> rewards = Map.of(
                "math", MATH, "exact", new ExactMatch(false, UnfinishedReasoning.ZERO, false), "end", new Finished());

        assertThat(OwnRowsOnly.wrap(rewards)).isEqualTo(rewards);
    }
}
