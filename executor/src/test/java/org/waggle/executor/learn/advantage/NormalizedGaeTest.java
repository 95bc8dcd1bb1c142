package org.waggle.executor.learn.advantage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.data.Attachment;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Group;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.spi.AdvantageEstimator;
import org.waggle.executor.Examples;
import org.waggle.executor.LocalBatch;
import org.waggle.executor.learn.gradient.InitialValues;

class NormalizedGaeTest {
    /** Episodes of two one-token turns around an observation. The value head predicts {@code head} × their index. */
    private static ScoredGroup episodes(float head, double firstTurn, double... totals) {
        List<Completion> episodes = new ArrayList<>();
        Completion plain = Examples.completion(2, "2");
        for (int i = 0; i < totals.length; i++) {
            var trace = plain.trace()
                    .counting(new boolean[] {true, false, true})
                    .with(new float[] {head * i, 0, head * i, 0});
            episodes.add(new Completion(
                            i,
                            plain.tokens(),
                            "2",
                            trace,
                            plain.stop(),
                            plain.origin(),
                            Map.of(Completion.TURN_REWARDS, firstTurn + ",0"))
                    .attaching(Completion.REFERENCE_LOG_RATIOS, Attachment.of(new float[] {i, 0, -1})));
        }
        return new ScoredGroup(Examples.scored(totals).group().with(episodes), Map.of(), totals);
    }

    private static ScoredGroup withInitial(ScoredGroup group, float... scores) {
        float[][] values = new float[scores.length][];
        for (int i = 0; i < scores.length; i++) {
            values[i] = new float[] {scores[i], 0, scores[i], 0};
        }
        Group whole = InitialValues.addedTo(List.of(group.group()), sequences -> values)
                .get(0);
        return new ScoredGroup(whole, group.channels(), group.rewards());
    }

    private static AdvantageEstimator fitted(ScoredGroup group, double lambda, double kl) {
        return new GeneralizedAdvantage(1, lambda, false, kl, "", true)
                .fittedTo(new LocalBatch(List.of(group)), Examples.CONTEXT);
    }

    private static void assertFirstAdvantages(ScoredGroup group, float expected) {
        assertThat(fitted(group, 1, 0).estimate(group.at(0))[0])
                .containsExactly(new float[] {expected, 0, expected}, within(1e-6f));
    }

    @Test
    void aTurnRewardThatEveryEpisodeEarnsIsNoAdvantage() {
        assertFirstAdvantages(episodes(0, 30, 40, 44), -1);
    }

    @Test
    void droppedCompletionsAreLeftOut() {
        assertFirstAdvantages(episodes(0, 30, 40, Double.NaN, 44), -1);
    }

    @Test
    void roundingErrorsAreNotAmplified() {
        assertFirstAdvantages(episodes(1, 0.1, 0.1 + 0.2, 0.3), 0);
    }

    @Test
    void theHeadPredictsStandardDeviations() {
        ScoredGroup group = episodes(1, 30, 40, 44);
        // Centred, it predicts -0.5 and 0.5 of the returns -1 and 1.
        assertFirstAdvantages(group, -0.5f);
        assertThat(fitted(group, 1, 0).returns(group)[1]).containsExactly(1.5f, 0, 1.5f);
    }

    @Test
    void aHeadThatWasTrainedOnLargeRawRewardsIsScaledDown() {
        assertFirstAdvantages(episodes(400, 0, 0, 400), 0);
    }

    @ParameterizedTest
    @ValueSource(floats = {0.01f, 100})
    void aRewardModelOfAnyScaleCountsAsFarAsItPredictsTheReturns(float score) {
        assertFirstAdvantages(withInitial(episodes(0, 0, 0, 10), -score, score), 0);
        assertFirstAdvantages(withInitial(episodes(0, 0, 0, 10), score, -score), -1);
    }

    @Test
    void scalingTheRewardsAndTheirKlPenaltyChangesNeitherAdvantagesNorTargets() {
        ScoredGroup small = withInitial(episodes(0.3f, 1, 2, 7, 3), 1, 2, 0);
        ScoredGroup large = withInitial(episodes(0.3f, 100, 200, 700, 300), 1, 2, 0);
        for (int i = 0; i < 3; i++) {
            assertThat(fitted(large, 0.9, 5).estimate(large)[i])
                    .containsExactly(fitted(small, 0.9, 0.05).estimate(small)[i], within(1e-6f));
            assertThat(fitted(large, 0.9, 5).returns(large)[i])
                    .containsExactly(fitted(small, 0.9, 0.05).returns(small)[i], within(1e-6f));
        }
    }
}
