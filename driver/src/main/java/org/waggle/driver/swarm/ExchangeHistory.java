package org.waggle.driver.swarm;

import java.util.List;
import java.util.function.Supplier;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.spi.Draw;
import org.waggle.driver.metrics.MetricsLine;

/**
 * The results of a swarm's past rounds of rollout sharing, including rounds before a resume.
 *
 * @param nodes number of nodes of the run
 * @param lines metrics of all steps so far
 */
record ExchangeHistory(int nodes, Supplier<List<MetricsLine>> lines) {
    /** Returns the results of a swarm node's past rollout-sharing rounds in a phase, oldest first. */
    List<Draw.Round> rounds(PhaseRecipe phase, String node) {
        String own = "node/" + node + "/";
        String reward = nodes == 1 ? "reward/mean" : own + "reward/mean";
        return lines.get().stream()
                .filter(line -> line.phase().equals(phase.name()))
                .map(line -> new Draw.Round(line.number(reward).orElse(0), (int)
                        line.number(own + "exchange/wanted").orElse(0)))
                .toList();
    }
}
