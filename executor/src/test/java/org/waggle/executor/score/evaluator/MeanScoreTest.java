package org.waggle.executor.score.evaluator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.SamplingSettings;
import org.waggle.executor.Examples;

class MeanScoreTest {
    private static MeanScore evaluator(int samples, SamplingSettings sampling) {
        return new MeanScore(1, samples, Examples.CHANNEL, sampling);
    }

    @Test
    void itIsTheMeanOfAllCompletions() {
        assertThat(evaluator(3, Examples.SAMPLING).measure(Examples.scored(-4, 1, 1.5)))
                .containsExactly(Map.entry("mean-score", -0.5));
    }

    @Test
    void greedyCompletionsAreAllTheSame() {
        assertThatThrownBy(() -> evaluator(2, new SamplingSettings(0, 0, 1, 0, 8)))
                .hasMessage(
                        "Invalid samples: 2 (must be 1 at temperature 0: greedy completions of a problem are all the same)");
    }
}
