package org.waggle.research.objective;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.waggle.executor.learn.objective.ExamplePairs.TWO_ITEMS;
import static org.waggle.executor.learn.objective.ExamplePairs.assertPair;
import static org.waggle.executor.learn.objective.ExamplePairs.item;
import static org.waggle.executor.learn.objective.ExamplePairs.loss;
import static org.waggle.executor.learn.objective.ExamplePairs.mean;
import static org.waggle.executor.learn.objective.ExamplePairs.side;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.waggle.common.spi.ItemLoss;
import org.waggle.common.spi.TokenArrays;
import org.waggle.executor.Examples;

class RediTest {
    @Test
    void rediPushesNoFurtherThanItsFloor() {
        // The other side's mean log-probability is -3: with a floor of -2 it counts as that, and isn't pushed.
        assertPair(loss(new Redi(0.8, -2), 1), -0.6, -0.5, 0);
    }

    @Test
    void rediWeighsTheOtherSideLess() {
        // Means -1 and -3 of two tokens each: 1 - 0.8 × 3.
        assertPair(loss(new Redi(0.8, -20), 1), -1.4, -0.5, 0.4);
        assertPair(loss(new Redi(0, -20), 1), 1, -0.5, 0);
        assertThat(mean(loss(new Redi(0.8, -20), 1), "rewards/margins")).isEqualTo(2);
    }

    @Test
    void rediTakesTheMeanOfEachSide() {
        TokenArrays brief = Examples.tokenArrays(
                new float[] {-1}, new float[1], new float[1], new float[1], new float[1], new boolean[] {true});
        // The same means: the pair costs nothing, and the single token weighs as much as the two.
        ItemLoss loss = new Redi(1, -20).loss(item(1, 1), List.of(brief, side(-2, 0)), TWO_ITEMS);
        assertThat(loss.loss()).isZero();
        assertThat(loss.derivatives().get(0).logp()).containsExactly(-0.5f);
        assertThat(loss.derivatives().get(1).logp()).containsExactly(0.25f, 0, 0.25f);
    }

    @Test
    void alphaAboveOneIsRefused() {
        assertThatThrownBy(() -> new Redi(1.1, -20)).hasMessage("Invalid alpha: 1.1 (must be in [0, 1])");
    }
}
