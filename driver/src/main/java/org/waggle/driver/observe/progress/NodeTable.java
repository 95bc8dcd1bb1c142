package org.waggle.driver.observe.progress;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.waggle.driver.observe.metrics.MetricsLine;
import org.waggle.driver.observe.metrics.NumberText;
import org.waggle.driver.observe.metrics.ScoreChange;

/**
 * A table of a swarm's nodes and their mean. It shows the held-out score before and after training, and the recent mean
 * reward of each node's own rollouts and of all that it trained on.
 *
 * @param lines the run's metrics, in order
 */
record NodeTable(List<MetricsLine> lines) {
    private static final int LAST = 10;

    /** Returns the table as newline-terminated lines; empty for a single-node run. */
    String text() {
        Map<String, List<MetricsLine>> nodes = new LinkedHashMap<>();
        lines.stream()
                .flatMap(line -> line.byNode().stream())
                .forEach(line -> nodes.computeIfAbsent(line.node(), key -> new ArrayList<>())
                        .add(line));
        if (lines.stream().allMatch(line -> line.byNode().size() < 3)) {
            return "";
        }
        String head = row("node", "before", "after", "reward, own", "reward, all trained on");
        return head
                + nodes.entrySet().stream()
                        .map(node -> row(node.getKey(), node.getValue()))
                        .collect(Collectors.joining());
    }

    private static String row(String node, List<MetricsLine> own) {
        var outcome = ScoreChange.of(own);
        return row(
                node,
                outcome.map(found -> found.before().accuracy().text()).orElse("–"),
                outcome.map(found -> found.after().accuracy().text()).orElse("–"),
                last(own, "reward/mean"),
                last(own, "exchange/training_reward"));
    }

    private static String last(List<MetricsLine> own, String metric) {
        double[] values = own.stream()
                .flatMapToDouble(line -> line.number(metric).stream())
                .toArray();
        double sum = 0;
        int from = Math.max(0, values.length - LAST);
        for (int i = from; i < values.length; i++) {
            sum += values[i];
        }
        return values.length == 0 ? "–" : NumberText.fixed(sum / (values.length - from), 2);
    }

    private static String row(String... cells) {
        return "  %-11s %-13s %-13s %-12s %s%n".formatted((Object[]) cells);
    }
}
