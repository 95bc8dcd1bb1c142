package org.waggle.research.objective;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;
import static org.waggle.executor.learn.objective.Aggregation.SEQUENCE_MEAN;
import static org.waggle.executor.learn.objective.Aggregation.TOKEN_MEAN;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.BatchTotals;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.TrainingItem;
import org.waggle.common.spi.ItemLoss;
import org.waggle.common.spi.Objective;
import org.waggle.common.spi.TokenArrays;
import org.waggle.executor.Examples;
import org.waggle.executor.learn.objective.CrossEntropy;
import org.waggle.executor.learn.objective.Dpo;
import org.waggle.executor.learn.objective.Raft;

class EntropyObjectivesTest {
    private static final float LN3 = (float) Math.log(3);

    private static ItemLoss loss(Objective objective, double weight, TokenArrays sequence) {
        TrainingItem item = new TrainingItem(new GroupId(1, 0, 0), new int[] {0}, List.of(), weight, 1);
        return objective.loss(item, List.of(sequence), new BatchTotals(2, 2, 10, 10));
    }

    /** Tokens with an advantage; the last one doesn't count. */
    private static TokenArrays sequence(float advantage, float[] logp, float[] entropy) {
        float[] advantages = new float[logp.length];
        boolean[] trained = new boolean[logp.length];
        for (int token = 0; token < logp.length - 1; token++) {
            advantages[token] = advantage;
            trained[token] = true;
        }
        return Examples.tokenArrays(logp, logp, logp, entropy, advantages, trained);
    }

    @Test
    void theBonusGoesWhereTrainingWouldTakeEntropyAway() {
        // Advantage 1 and log-probabilities ±ln 3 / 2 about their mean: softmax 3/4 and 1/4, times 10, capped at 5.
        TokenArrays likelyAndNot = sequence(1, new float[] {-1, -1 - LN3, 9}, new float[] {0.5f, 2, 7});
        Objective bonus = new AdaptiveEntropyBonus(new Raft(TOKEN_MEAN), 10, 5, SEQUENCE_MEAN);
        ItemLoss loss = loss(bonus, 3, likelyAndNot);
        // Weight 3, a mean over 2 tokens and 2 sequences.
        assertThat(loss.derivatives().get(0).entropy())
                .containsExactly(new float[] {-3 * 5 / 4f, -3 * 2.5f / 4, 0}, within(1e-5f));
        double without = loss(new Raft(TOKEN_MEAN), 3, likelyAndNot).loss();
        assertThat(loss.loss()).isCloseTo(without - 3 * (5 * 0.5 + 2.5 * 2) / 4, within(1e-5));
        assertThat(loss.derivatives().get(0).logp())
                .containsExactly(loss(new Raft(TOKEN_MEAN), 3, likelyAndNot)
                        .derivatives()
                        .get(0)
                        .logp());
    }

    @Test
    void aNegativeAdvantageProtectsUnlikelyTokensAndNoneProtectsAllAlike() {
        Objective bonus = new AdaptiveEntropyBonus(new Raft(TOKEN_MEAN), 4, 5, SEQUENCE_MEAN);
        float[] logp = {-1, -1 - LN3, 9};
        assertThat(loss(bonus, 1, sequence(-1, logp, new float[3]))
                        .derivatives()
                        .get(0)
                        .entropy())
                .containsExactly(new float[] {-1 / 4f, -3 / 4f, 0}, within(1e-6f));
        assertThat(loss(bonus, 1, sequence(0, logp, new float[3]))
                        .derivatives()
                        .get(0)
                        .entropy())
                .containsExactly(new float[] {-2 / 4f, -2 / 4f, 0}, within(1e-6f));
    }

    @Test
    void theBonusAsksForWhatItsObjectiveAsksFor() {
        Objective pairs = new AdaptiveEntropyBonus(new Dpo(1), 10, 5, SEQUENCE_MEAN);
        assertThat(pairs.usesReference()).isTrue();
        assertThat(pairs.comparesPairs()).isTrue();
    }

    @Test
    void onlyTokensThatSurpriseMoreThanExpectedAreImitated() {
        // -logp - H: 1 - 0.5, 4 - 4, 3 - 1, 0.1 - 0, 2 - 0.5; the two largest of five are the third and the fifth.
        TokenArrays five = sequence(0, new float[] {-1, -4, -3, -0.1f, -2, -9}, new float[] {0.5f, 4, 1, 0, 0.5f, 0});
        ItemLoss loss = loss(new EntropySft(0.4, 1), 1, five);
        // The mean over both, and over two sequences.
        assertThat(loss.loss()).isCloseTo((3 + 2) / 2.0 / 2, within(1e-6));
        assertThat(loss.derivatives().get(0).logp())
                .containsExactly(new float[] {0, 0, -0.25f, 0, -0.25f, 0}, within(1e-6f));
        // Without the entropy the second is the least expected; a share of less than a token is one.
        assertThat(loss(new EntropySft(0.1, 0), 1, five).loss()).isCloseTo(4 / 2.0, within(1e-6));
    }

    @Test
    void allTokensAreTheSequenceMeanOfCrossEntropy() {
        TokenArrays two = sequence(0, new float[] {-1, -2, -9}, new float[3]);
        assertThat(loss(new EntropySft(1, 1), 1, two).loss()).isCloseTo(1.5 / 2, within(1e-6));
    }

    @Test
    void rangesAreChecked() {
        assertThatThrownBy(() -> new AdaptiveEntropyBonus(new CrossEntropy(), 0, 5, TOKEN_MEAN))
                .hasMessage("Invalid scale: 0.0 (must be > 0)");
        assertThatThrownBy(() -> new AdaptiveEntropyBonus(new CrossEntropy(), 1, 0, TOKEN_MEAN))
                .hasMessage("Invalid cap: 0.0 (must be > 0)");
        assertThatThrownBy(() -> new EntropySft(0, 1)).hasMessage("Invalid share: 0.0 (must be in (0, 1])");
        assertThatThrownBy(() -> new EntropySft(1, -1)).hasMessage("Invalid entropy-weight: -1.0 (must be >= 0)");
    }
}
