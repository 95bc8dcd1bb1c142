package org.waggle.executor.score.reward;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.Group;
import org.waggle.common.data.Remark;
import org.waggle.common.data.Scores;
import org.waggle.common.data.Seed;
import org.waggle.common.spi.Reward;
import org.waggle.executor.Examples;
import org.waggle.executor.score.reward.Ensemble.Aggregate;

class EnsembleTest {
    private static final Group GROUP = Examples.group(Examples.PROBLEM, "a", "b");
    private static final List<Reward> MEMBERS = List.of(fixed(1, -2e-9), fixed(3, 2e-9));

    private static Reward fixed(double... scores) {
        return (group, context) -> Scores.of(scores);
    }

    @Test
    void theScoreIsTheMeanAndEachMembersIsLogged() {
        Scores scores = new Ensemble(MEMBERS, Aggregate.MEAN).score(GROUP, Examples.CONTEXT);

        assertThat(scores.values()).containsExactly(2, 0);
        assertThat(scores.remarks().get(0).words()).isEqualTo("[1.0, 3.0]");
        assertThat(MemberScores.of(scores.remarks().get(1))).containsExactly(-2e-9, 2e-9);
    }

    @Test
    void aSampledMemberScoresAWholeGroup() {
        Ensemble ensemble = new Ensemble(MEMBERS, Aggregate.SAMPLE);

        assertThat(IntStream.range(0, 32)
                        .mapToObj(seed -> ensemble.score(GROUP, Examples.CONTEXT.with(new Seed(seed)))
                                .values())
                        .map(values -> List.of(values[0], values[1])))
                .containsOnly(List.of(1.0, -2e-9), List.of(3.0, 2e-9));
    }

    @Test
    void oneMembersFailureLeavesThatCompletionWithoutAScore() {
        Reward failing = (group, context) -> new Scores(
                new double[] {1, Double.NaN}, new double[2][0], List.of(Remark.NONE, new Remark("", "no verdict")));

        Scores scores = new Ensemble(List.of(fixed(0, 0), failing), Aggregate.MEAN).score(GROUP, Examples.CONTEXT);

        assertThat(scores.values()).containsExactly(0.5, Double.NaN);
        assertThat(scores.remarks().get(1).failure()).isEqualTo("no verdict");
    }

    @Test
    void aJudgesTextIsNoListOfScores() {
        assertThat(List.of("", "[]", "[[A]]", "[1.0, good]"))
                .allSatisfy(words ->
                        assertThat(MemberScores.of(new Remark(words, ""))).isEmpty());
    }

    @Test
    void aSingleMemberIsRefused() {
        assertThatThrownBy(() -> new Ensemble(List.of(fixed(0)), Aggregate.MEAN))
                .hasMessage("Invalid members: 1 (must be at least 2 rewards)");
    }
}
