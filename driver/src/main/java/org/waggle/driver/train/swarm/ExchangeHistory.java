package org.waggle.driver.train.swarm;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.waggle.common.spi.Draw;
import org.waggle.driver.observe.metrics.MetricsLine;

/** The results of a swarm's past rounds of rollout sharing, including rounds before a resume. */
final class ExchangeHistory {
    private final List<String> nodes;
    private final Supplier<List<MetricsLine>> lines;
    private final Map<Key, List<Draw.Round>> rounds = new HashMap<>();
    private int linesRead;

    private record Key(String phase, String node) {}

    /**
     * Creates a history that reads each line once.
     *
     * @param nodes names of the run's nodes
     * @param lines metrics of all steps so far
     */
    ExchangeHistory(List<String> nodes, Supplier<List<MetricsLine>> lines) {
        this.nodes = List.copyOf(nodes);
        this.lines = lines;
    }

    /** Returns the results of a swarm node's past rollout-sharing rounds in a phase, oldest first. */
    List<Draw.Round> rounds(String phase, String node) {
        List<MetricsLine> all = lines.get();
        for (; linesRead < all.size(); linesRead++) {
            MetricsLine line = all.get(linesRead);
            nodes.forEach(name -> kept(line.phase(), name).add(round(line, name)));
        }
        return Collections.unmodifiableList(kept(phase, node));
    }

    private List<Draw.Round> kept(String phase, String node) {
        return rounds.computeIfAbsent(new Key(phase, node), key -> new ArrayList<>());
    }

    private Draw.Round round(MetricsLine line, String node) {
        String own = "node/" + node + "/";
        String reward = nodes.size() == 1 ? "reward/mean" : own + "reward/mean";
        return new Draw.Round(line.number(reward).orElse(0), (int)
                line.number(own + "exchange/wanted").orElse(0));
    }
}
