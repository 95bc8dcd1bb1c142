package org.waggle.executor.learn.gradient;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.waggle.executor.learn.objective.KlEstimator.K3;

import java.util.List;
import java.util.Map;
import java.util.function.DoubleUnaryOperator;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.Attachment;
import org.waggle.common.data.BatchTotals;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.Seed;
import org.waggle.common.data.TrainingItem;
import org.waggle.common.data.TrainingSequence;
import org.waggle.common.data.WeightedSums;
import org.waggle.common.recipe.CorrectionRecipe;
import org.waggle.common.spi.ItemLoss;
import org.waggle.executor.engine.TokenScores;
import org.waggle.executor.learn.objective.Aggregation;
import org.waggle.executor.learn.objective.ClippedRatio;

/**
 * The loss of a later update, in which the current, the old and the sampler's log-probabilities all differ. The formula
 * is that of verl's {@code compute_policy_loss_vanilla} with token-level {@code rollout_is_weights}, and of OpenRLHF's
 * {@code PolicyLoss} with {@code tis} or {@code icepop}, without a dual clip or a lower threshold.
 */
class SeveralUpdatesCorrectionTest {
    private static final int TOKENS = 12;
    private static final double STEP = 1e-7;

    private final WeightedSums report = new WeightedSums();

    @Test
    void theTruncatedWeightMultipliesTheLossThatIsClippedAroundTheTrainersOldPolicy() {
        assertFollowsTheFormula(new CorrectionRecipe.Truncated(1.5), ratio -> Math.min(ratio, 1.5));
    }

    @Test
    void theMaskedWeightMultipliesTheLossThatIsClippedAroundTheTrainersOldPolicy() {
        assertFollowsTheFormula(new CorrectionRecipe.Masked(1.5), ratio -> ratio > 1.5 ? 0 : ratio);
    }

    @Test
    void aCompletionOfAnotherNodeIsNeitherWeightedNorMeasured() {
        Case drawn = Case.of(new Seed(1));
        TrainingSequence external = drawn.sequence();

        ItemLoss loss = loss(external, drawn.logp(), new CorrectionRecipe.Truncated(1.5));

        Case unweighted = new Case(drawn.sampler(), drawn.sampler(), drawn.logp(), drawn.advantage(), drawn.trained());
        assertThat(loss.loss()).isCloseTo(unweighted.loss(ratio -> 1), within(1e-6));
        assertThat(report.sums()).isEmpty();
    }

    private void assertFollowsTheFormula(CorrectionRecipe correction, DoubleUnaryOperator weight) {
        for (int index = 0; index < 100; index++) {
            Case drawn = Case.of(new Seed(1).at(index));
            TrainingSequence noted = drawn.sequence().with(Map.of(TrainerScores.OLD_LOGP, Attachment.of(drawn.old())));

            ItemLoss loss = loss(noted, drawn.logp(), correction);

            assertThat(loss.loss()).isCloseTo(drawn.loss(weight), within(1e-6));
            float[] slopes =
                    floats(token -> (drawn.loss(token, STEP, weight) - drawn.loss(token, -STEP, weight)) / (2 * STEP));
            assertThat(loss.derivatives().get(0).logp()).containsExactly(slopes, within(1e-6f));
        }
        assertThat(report.means().get("sampling/corrected_ratio")).isBetween(0.1, 0.4);
    }

    /** Computes the loss as a {@link GradientWorker} does, from given scores in place of a model's. */
    private ItemLoss loss(TrainingSequence sequence, float[] logp, CorrectionRecipe correction) {
        TrainingItem item = new TrainingItem(new GroupId(1, 0, 0), new int[] {0}, List.of(sequence), 1, 1);
        MicroBatch batch = new MicroBatch(List.of(item), 0);
        SamplerMismatch gap = new SamplerMismatch(correction, SamplerMismatch.Trainer.NOTED);
        TokenScores scores = new TokenScores(logp, new float[TOKENS], new float[0][], new float[0][]);
        ItemScores cut = batch.items(scores, batch.oldLogp(logp), logp, (row, own) -> gap.corrected(row, own, report))
                .get(0);
        return new ClippedRatio(Aggregation.TOKEN_MEAN, 0.2, 0.28, 0, false, K3)
                .loss(item, cut.sequences(), new BatchTotals(1, 1, sequence.trainedTokens(), TOKENS));
    }

    private static float[] floats(IntToDoubleFunction value) {
        float[] values = new float[TOKENS];
        IntStream.range(0, TOKENS).forEach(token -> values[token] = (float) value.applyAsDouble(token));
        return values;
    }

    private record Case(float[] sampler, float[] old, float[] logp, float[] advantage, boolean[] trained) {
        static Case of(Seed seed) {
            float[] sampler = floats(token -> -3 - seed.at("sampler").at(token).uniform());
            float[] old = floats(
                    token -> sampler[token] + 0.6 * seed.at("old").at(token).normal());
            float[] logp =
                    floats(token -> old[token] + 0.3 * seed.at("new").at(token).normal());
            boolean[] trained = new boolean[TOKENS];
            IntStream.range(0, TOKENS)
                    .forEach(token ->
                            trained[token] = token == 0 || seed.at(token).uniform() < 0.8);
            return new Case(
                    sampler,
                    old,
                    logp,
                    floats(token -> seed.at("advantage").at(token).normal()),
                    trained);
        }

        TrainingSequence sequence() {
            return new TrainingSequence(new int[1], new int[TOKENS], sampler, advantage, trained);
        }

        double loss(DoubleUnaryOperator weight) {
            return IntStream.range(0, TOKENS)
                    .mapToDouble(token -> loss(token, 0, weight))
                    .sum();
        }

        /** Returns a token's share of the mean loss, with {@code shift} added to its current log-probability. */
        double loss(int token, double shift, DoubleUnaryOperator weight) {
            double ratio = Math.exp(logp[token] + shift - old[token]);
            double clipped = Math.max(0.8, Math.min(1.28, ratio));
            double loss = Math.max(-advantage[token] * ratio, -advantage[token] * clipped);
            double weighted = loss * weight.applyAsDouble(Math.exp((double) old[token] - sampler[token]));
            return trained[token] ? weighted / sequence().trainedTokens() : 0;
        }
    }
}
