package org.waggle.executor.learn.objective;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;
import static org.waggle.executor.learn.objective.KlEstimator.K3;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.Attachment;
import org.waggle.common.data.BatchTotals;
import org.waggle.common.data.Completion;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.data.TrainingItem;
import org.waggle.common.data.TrainingSequence;
import org.waggle.common.data.ValueTargets;
import org.waggle.common.spi.AdvantageEstimator;
import org.waggle.common.spi.ItemLoss;
import org.waggle.common.spi.TokenArrays;
import org.waggle.executor.Examples;
import org.waggle.executor.LocalBatch;
import org.waggle.executor.learn.advantage.GeneralizedAdvantage;

/** Objectives that train values: of a critic, and of several heads. */
class CriticTest {
    private static final ClippedRatio POLICY = new ClippedRatio(Aggregation.TOKEN_MEAN, 0.2, 0.2, 0, false, K3);
    private static final ActorCritic CRITIC = new ActorCritic(POLICY, 0.5, 0.2, Aggregation.TOKEN_MEAN, true, 1e-3);

    /** Two tokens without an advantage, whose return is 1. */
    private static ItemLoss loss(float first, float second, float old) {
        float[] zeros = new float[2];
        TokenArrays tokens = new TokenArrays(
                zeros,
                zeros,
                zeros,
                zeros,
                zeros,
                new boolean[] {true, true},
                new float[][] {{first, second, 7}},
                new ValueTargets(new float[] {old, old}, new float[] {1, 1}),
                new float[0]);
        TrainingItem item = new TrainingItem(new GroupId(1, 0, 0), new int[] {0}, List.of(), 1, 1);
        return CRITIC.loss(item, List.of(tokens), new BatchTotals(1, 1, 2, 9));
    }

    @Test
    void aCriticLearnsTheReturn() {
        // Squared errors 0.25 and 0.0625, halved, averaged over two tokens, times 0.5.
        ItemLoss loss = loss(0.5f, 0.75f, 0.625f);
        assertThat(loss.loss()).isCloseTo(0.0390625, within(1e-9));
        assertThat(loss.derivatives().get(0).values()[0]).containsExactly(-0.125f, -0.0625f, 0);
        assertThat(loss.sums().means()).containsEntry("critic/value", 0.625).containsEntry("critic/clip_ratio", 0.0);
    }

    @Test
    void aValueThatHasMovedFarIsHeld() {
        // From 0.1 to 0.5, where 0.3 is allowed: the error counts from there, and pushes no further.
        ItemLoss loss = loss(0.5f, 0.5f, 0.1f);
        assertThat(loss.loss()).isCloseTo(0.5 * 0.49 / 2, within(1e-6));
        assertThat(loss.derivatives().get(0).values()[0]).containsOnly(0);
        assertThat(loss.sums().means()).containsEntry("critic/clip_ratio", 1.0);
    }

    @Test
    void aJudgesObjectiveIsNoPolicys() {
        assertThatThrownBy(() -> new ActorCritic(new BradleyTerry(), 0.1, 0.2, Aggregation.TOKEN_MEAN, true, 1e-3))
                .hasMessage("Invalid policy: an objective with a value loss (must be a policy-only objective)");
    }

    private static TrainingItem pair(int number) {
        TrainingSequence text = new TrainingSequence(
                new int[] {1}, new int[] {number, 2}, new float[2], new float[2], new boolean[] {true, true});
        return new TrainingItem(new GroupId(number, 0, 0), new int[] {0, 1}, List.of(text, text), 1, 1);
    }

    @Test
    void everyHeadDrawsItsOwnPairsOnceOnAverageAndTheSameAgain() {
        double[] times = IntStream.range(0, 4000)
                .mapToDouble(number -> Bootstrap.times(pair(number), 0))
                .toArray();
        double left =
                IntStream.range(0, 4000).filter(number -> times[number] == 0).count();
        assertThat(IntStream.range(0, 4000)
                        .mapToDouble(number -> times[number])
                        .average()
                        .orElseThrow())
                .isCloseTo(1, within(0.05));
        assertThat(left / 4000).isCloseTo(Math.exp(-1), within(0.03));
        assertThat(Bootstrap.times(pair(7), 0)).isEqualTo((int) times[7]);
        assertThat(IntStream.range(0, 100)
                        .map(number -> Bootstrap.times(pair(number), 1))
                        .toArray())
                .isNotEqualTo(IntStream.range(0, 100)
                        .map(number -> (int) times[number])
                        .toArray());
    }

    /**
     * The expected values are from {@code compute_rewards}, {@code compute_advantages} and {@code loss} of TRL 0.11.4's
     * PPOTrainer.
     */
    @Test
    void onRawReturnsPpoMatchesTrl() {
        Completion drawn = Examples.completion(3, "2")
                .attaching(Completion.REFERENCE_LOG_RATIOS, Attachment.of(new float[] {0.5f, -1, 2, 0.25f}));
        ScoredGroup scored = Examples.scored(2);
        ScoredGroup group = new ScoredGroup(
                scored.group().with(List.of(drawn.with(drawn.trace().with(new float[] {0.5f, 3, -0.25f, 1, 0})))),
                scored.channels(),
                scored.rewards());
        AdvantageEstimator gae = new GeneralizedAdvantage(0.9, 0.95, true, 0.05, "", false)
                .fittedTo(new LocalBatch(List.of(group)), Examples.CONTEXT);
        float[] advantages = gae.estimate(group)[0];
        for (int token = 0; token < 4; token++) {
            // TRL whitens with the sample variance, Waggle with the population's.
            advantages[token] *= (float) Math.sqrt(3.0 / 4);
        }
        float[] old = {-1, -1, -1, -1};
        TokenArrays tokens = new TokenArrays(
                new float[] {-0.7f, -0.9f, -1.4f, -1.05f},
                old,
                old,
                new float[4],
                advantages,
                drawn.trace().trained(),
                new float[][] {{0.9f, 2.9f, -0.75f, 1.1f, 0}},
                new ValueTargets(new float[] {0.5f, 3, -0.25f, 1}, gae.returns(group)[0]),
                new float[0]);

        ItemLoss loss = new ActorCritic(POLICY, 0.1, 0.2, Aggregation.TOKEN_MEAN, true, 0)
                .loss(
                        new TrainingItem(new GroupId(1, 0, 0), new int[] {0}, List.of(), 1, 1),
                        List.of(tokens),
                        new BatchTotals(1, 1, 4, 9));

        assertThat(loss.loss()).isCloseTo(0.2196016, within(1e-6));
        assertThat(loss.derivatives().get(0).logp())
                .containsExactly(new float[] {0, 0.393307f, -0.1536422f, -0.0717287f}, within(1e-6f));
        assertThat(loss.derivatives().get(0).values()[0])
                .containsExactly(new float[] {0, 0.0363841f, -0.0598578f, -0.0221875f, 0}, within(1e-6f));
    }
}
