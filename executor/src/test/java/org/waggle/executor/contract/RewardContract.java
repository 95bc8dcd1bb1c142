package org.waggle.executor.contract;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Group;
import org.waggle.common.data.Problem;
import org.waggle.common.spi.Reward;
import org.waggle.executor.Examples;

/** Contract tests for all rewards. Each module extends it with its own rewards. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
public abstract class RewardContract {
    /** The module's rewards, with settings. */
    protected abstract Stream<Reward> rewards();

    /** Returns the rewards that compare a completion with the ground truth. */
    protected abstract Stream<Reward> comparing();

    /** The problem 1+1, with the columns that the rewards read. */
    protected Problem problem() {
        return Examples.PROBLEM;
    }

    /** Returns a completion that the comparing rewards score 1. */
    protected String right() {
        return "2";
    }

    private Group group() {
        return Examples.group(problem(), right(), "", " 2 ", "-1e308", "NaN", "two", "2".repeat(400), "\u0000");
    }

    @ParameterizedTest
    @MethodSource("rewards")
    void everyCompletionHasOneFiniteScore(Reward reward) {
        assertThat(reward.score(group(), Examples.CONTEXT).values())
                .hasSize(group().size())
                .satisfies(scores -> {
                    for (double score : scores) {
                        assertThat(score).isFinite();
                    }
                });
        assertThat(reward.score(group(), Examples.CONTEXT).steps()).hasNumberOfRows(group().size());
    }

    @ParameterizedTest
    @MethodSource("comparing")
    void theRightAnswerScoresMost(Reward reward) {
        double[] scores = reward.score(group(), Examples.CONTEXT).values();
        assertThat(scores[0]).isEqualTo(1);
        assertThat(scores).satisfies(all -> {
            for (double score : all) {
                assertThat(score).isBetween(0.0, 1.0);
            }
        });
    }

    @ParameterizedTest
    @MethodSource("comparing")
    void theRightAnswerScoresZeroInsideUnfinishedReasoning(Reward reward) {
        Completion right = Examples.completion(0, right());
        Group drafts = group().with(
                        List.of(right.with(Completion.OPENED, "<think>"), Examples.completion(1, "<think>" + right())));

        assertThat(reward.score(drafts, Examples.CONTEXT).values()).containsExactly(0, 0);
    }

    @ParameterizedTest
    @MethodSource("rewards")
    void aRetryGivesTheSameScores(Reward reward) {
        assertThat(Serialized.copy(reward).score(group(), Examples.CONTEXT).values())
                .containsExactly(reward.score(group(), Examples.CONTEXT).values());
    }
}
