package org.waggle.driver.train.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.waggle.common.spi.Draw.Round;
import org.waggle.driver.observe.metrics.MetricsLine;

class ExchangeHistoryTest {
    private final List<MetricsLine> lines = new ArrayList<>();

    @Test
    void aNodeGetsItsOwnRoundsOfThePhaseAndEachLineIsReadOnce() {
        ExchangeHistory history = new ExchangeHistory(List.of("ada", "ben"), () -> lines);
        log("first", Map.of("node/ada/reward/mean", 0.1));
        log(
                "second",
                Map.of("node/ada/reward/mean", 0.2, "node/ada/exchange/wanted", 3.0, "node/ben/reward/mean", 0.9));
        assertThat(history.rounds("second", "ada")).containsExactly(new Round(0.2, 3));

        Collections.fill(lines, new MetricsLine(0, "second", MetricsLine.MEAN, 0, Map.of(), List.of()));
        log("second", Map.of("node/ada/reward/mean", 0.3, "node/ada/exchange/wanted", 2.0));

        assertThat(history.rounds("second", "ada")).containsExactly(new Round(0.2, 3), new Round(0.3, 2));
        assertThat(history.rounds("second", "ben")).containsExactly(new Round(0.9, 0), new Round(0, 0));
        assertThat(history.rounds("third", "ada")).isEmpty();
    }

    @Test
    void theRewardOfASingleNodeIsTheRuns() {
        log("rl", Map.of("reward/mean", 0.5, "node/ada/exchange/wanted", 1.0));

        assertThat(new ExchangeHistory(List.of("ada"), () -> lines).rounds("rl", "ada"))
                .containsExactly(new Round(0.5, 1));
    }

    private void log(String phase, Map<String, Double> numbers) {
        lines.add(new MetricsLine(lines.size() + 1, phase, MetricsLine.MEAN, 0, numbers, List.of()));
    }
}
