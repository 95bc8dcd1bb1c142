package org.waggle.agents.reward;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ScoreIncrementsTest {
    @Test
    void aWinTotalsOneWhateverTheSizeOfItsIncrements() {
        ScoreIncrements quarters = new ScoreIncrements(1, "");

        assertThat(quarters.normalized(new double[] {0.25, 0.25, 0.25, 0.25})).containsOnly(0.25);
        assertThat(quarters.normalized(new double[] {0.25, 0.25, 0.25})).containsOnly(0.25);
        assertThat(new ScoreIncrements(40, "").normalized(new double[] {10, 0, 30}))
                .containsExactly(0.25, 0, 0.75);
    }
}
