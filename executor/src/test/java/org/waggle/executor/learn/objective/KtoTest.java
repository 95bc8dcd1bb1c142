package org.waggle.executor.learn.objective;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.BatchTotals;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.TrainingItem;
import org.waggle.common.spi.ItemLoss;
import org.waggle.common.spi.TokenArrays;
import org.waggle.executor.Examples;

class KtoTest {
    private static final Kto KTO = new Kto(0.5, 2, 3, false, true, 2);
    private static final TrainingItem ITEM = new TrainingItem(new GroupId(1, 0, 0), new int[0], List.of(), 1, 1);
    private static final BatchTotals TOTALS = new BatchTotals(1, 4, 2, 1);

    /** Returns a sequence of one token whose log-ratio is {@code ratio}. */
    private static TokenArrays sequence(float ratio, float advantage, boolean isLabelled) {
        float[] zero = {0};
        return Examples.tokenArrays(
                new float[] {ratio - 9}, zero, new float[] {-9}, zero, new float[] {advantage}, new boolean[] {
                    isLabelled
                });
    }

    private static ItemLoss loss(float firstMismatched, float secondMismatched) {
        return KTO.loss(
                ITEM,
                List.of(
                        sequence(4, 1, true),
                        sequence(firstMismatched, 1, false),
                        sequence(2, 0, true),
                        sequence(secondMismatched, 1, false)),
                TOTALS);
    }

    @Test
    void logRatiosAreMeasuredFromTheMeanOfTheMismatchedOnesWhichGetNoGradient() {
        ItemLoss loss = loss(5, -1);

        // z = 2, so the margins are 1 and 0. 1 - σ(1) = 0.268941, and σ'(1) = 0.196612.
        assertThat(loss.loss()).isCloseTo((2 * 0.268941 + 3 * 0.5) / 2, within(1e-6));
        assertThat(loss.derivatives().get(0).logp()[0]).isCloseTo(-2 * 0.5f * 0.196612f / 2, within(1e-6f));
        assertThat(loss.derivatives().get(1).logp()).containsOnly(0);
        assertThat(loss.derivatives().get(2).logp()[0]).isCloseTo(3 * 0.5f * 0.25f / 2, within(1e-6f));
        assertThat(loss.sums().means())
                .containsEntry("kl", 2.0)
                .containsEntry("rewards/chosen", 2.0)
                .containsEntry("rewards/margins", 1.0)
                .containsEntry("logps/rejected", -7.0);
    }

    @Test
    void aNegativeEstimateOfTheKlDivergenceCountsAsZero() {
        assertThat(loss(-5, 1).loss()).isEqualTo(loss(0, 0).loss());
    }

    @Test
    void theEstimateNeedsTwoCompletions() {
        assertThatThrownBy(() -> new Kto(0.1, 1, 1, false, true, 1))
                .hasMessage(
                        "Invalid kl-batch-size: 1 (must be >= 2: the KL estimate gives each prompt another's completion)");
    }

    @Test
    void bothLabelsCountEquallyUnlessTheyNearlyDoOrOneIsAbsent() {
        Kto kto = new Kto(0.1, 1, 1, true, true, 2);

        // Of 20 rows, 4 weigh 2.5 and 16 weigh 0.625, so each label has 10.
        assertThat(kto.forLabels(() -> 0.2)).isEqualTo(new Kto(0.1, 2.5, 0.625, false, true, 2));
        assertThat(List.of(0.0, 0.45, 0.55, 1.0))
                .allMatch(share -> kto.forLabels(() -> share).equals(kto));
        assertThat(KTO.forLabels(() -> 0.2)).isEqualTo(KTO);
    }
}
