package org.waggle.executor.score.evaluator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.waggle.executor.Examples;

class GreedyTest {
    private static final Greedy GREEDY = new Greedy(10, Examples.CHANNEL, 0.5, 8, List.of("\n"));

    @Test
    void theScoreCountsAsItIsAndByTheThreshold() {
        assertThat(GREEDY.measure(Examples.scored(0.6))).isEqualTo(Map.of("mean-score", 0.6, "pass@1", 1.0));
        assertThat(GREEDY.measure(Examples.scored(0.4))).isEqualTo(Map.of("mean-score", 0.4, "pass@1", 0.0));
        assertThat(GREEDY.metrics()).containsExactly("mean-score", "pass@1");
    }

    @Test
    void itTakesTheMostLikelyTokensOfOneCompletion() {
        assertThat(GREEDY.samples()).isEqualTo(1);
        assertThat(GREEDY.sampling().temperature()).isZero();
        assertThat(GREEDY.sampling().stop()).containsExactly("\n");
    }

    @Test
    void anotherChannelIsRefused() {
        assertThat(GREEDY.objection(Set.of(Examples.CHANNEL))).isEmpty();
        assertThat(GREEDY.objection(Set.of("math"))).contains("must be one of the rewards [math]");
    }
}
