package org.waggle.research.objective;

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
import org.waggle.executor.learn.objective.Dpo;

class SelmTest {
    private static final BatchTotals TWO_ITEMS = new BatchTotals(2, 6, 6, 10);

    /** Gains 1 and -1; the typical reply's is 3. */
    private static final List<TokenArrays> PAIR = List.of(reply(-2, -3), reply(-6, -5));

    private static final List<TokenArrays> WITH_TYPICAL = List.of(PAIR.get(0), PAIR.get(1), reply(-1, -4));

    private static TokenArrays reply(float logp, float refLogp) {
        return Examples.tokenArrays(
                new float[] {logp}, new float[1], new float[] {refLogp}, new float[1], new float[1], new boolean[] {true
                });
    }

    private static TrainingItem item(int... samples) {
        return new TrainingItem(new GroupId(1, 0, 3), samples, List.of(), 1, 1);
    }

    @Test
    void theTypicalReplyIsPushedDown() {
        ItemLoss pair = new Dpo(0.5).loss(item(4, 2), PAIR, TWO_ITEMS);
        ItemLoss loss = new Selm(0.5, 0.2).loss(item(4, 2, 0), WITH_TYPICAL, TWO_ITEMS);
        // Half of 0.2 × 0.5 × 3, as one of two items.
        assertThat(loss.loss() - pair.loss()).isCloseTo(0.15, within(1e-12));
        assertThat(loss.derivatives().get(2).logp()).containsExactly(0.05f);
        assertThat(loss.derivatives().get(0).logp())
                .containsExactly(pair.derivatives().get(0).logp());
        assertThat(loss.derivatives().get(1).logp())
                .containsExactly(pair.derivatives().get(1).logp());
        assertThat(loss.sums().means())
                .containsEntry("logps/typical", -1.0)
                .containsEntry("rewards/typical", 1.5)
                .containsEntry("typical/in-pair", 0.0)
                .containsAllEntriesOf(pair.sums().means());
    }

    @Test
    void withoutOptimismItIsDpo() {
        Selm plain = new Selm(0.5, 0);
        assertThat(plain.comparesTypical()).isFalse();
        ItemLoss dpo = new Dpo(0.5).loss(item(4, 2), PAIR, TWO_ITEMS);
        ItemLoss own = plain.loss(item(4, 2), PAIR, TWO_ITEMS);
        assertThat(own.loss()).isEqualTo(dpo.loss());
        assertThat(own.derivatives()).usingRecursiveComparison().isEqualTo(dpo.derivatives());
        assertThat(own.sums().means()).isEqualTo(dpo.sums().means());
    }

    @Test
    void aTypicalReplyThatIsOneOfThePairIsReported() {
        assertThat(new Selm(0.5, 0.2)
                        .loss(item(4, 2, 4), WITH_TYPICAL, TWO_ITEMS)
                        .sums()
                        .means())
                .containsEntry("typical/in-pair", 1.0);
    }

    @Test
    void aPairAloneIsRefused() {
        assertThatThrownBy(() -> new Selm(0.5, 0.2).loss(item(4, 2), PAIR, TWO_ITEMS))
                .hasMessage("Invalid training item of group s000001-n0-g00003: 2 sequences (must be 3: a pair and a"
                        + " completion from the policy)");
        assertThatThrownBy(() -> new Selm(0.5, Double.NaN)).hasMessage("Invalid alpha: NaN (must be finite)");
        assertThatThrownBy(() -> new Selm(0, 0.2)).hasMessage("Invalid beta: 0.0 (must be > 0)");
    }
}
