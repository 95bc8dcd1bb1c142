package org.waggle.research.advantage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import org.junit.jupiter.api.Test;

class ExponentialRewardTest {
    @Test
    void theExponentialWeightGrowsWithTheRewardToItsLargest() {
        assertThat(new ExponentialReward(0.5, 20).advantages(new double[] {0, 0.5, 1, 2}))
                .containsExactly(new double[] {1, Math.E, Math.E * Math.E, 20}, within(1e-12));
        assertThatThrownBy(() -> new ExponentialReward(0, 20)).hasMessage("Invalid temperature: 0.0 (must be > 0)");
        assertThatThrownBy(() -> new ExponentialReward(1, -1)).hasMessage("Invalid largest: -1.0 (must be > 0)");
    }
}
