package org.waggle.driver.train.swarm;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.waggle.common.data.GroupSummary;
import org.waggle.common.data.SampleSummary;
import org.waggle.driver.train.rollout.NodeDecisions;
import org.waggle.driver.train.rollout.StepMetrics;
import org.waggle.driver.train.swarm.ExchangeStage.Report;

/**
 * A round's exchange metrics, per node ({@code node/NAME/exchange/…}) and overall. {@code reward/mean} covers only the
 * nodes' own groups. {@code exchange/training_reward} also covers accepted external groups, as in SAPO's released code,
 * so selection alone raises it.
 *
 * @param names names of the nodes, in order
 * @param decisions how many groups each node samples, and how many external ones it wants
 */
record SwarmMetrics(List<String> names, NodeDecisions decisions) {
    /** Prefix of the metrics that count rejections by reason. */
    static final String REJECTED = "exchange/rejected/";

    /**
     * Returns the metrics of a round.
     *
     * @param own the groups that the nodes sampled themselves
     * @param external the groups that they accepted from others
     */
    SortedMap<String, Double> of(List<GroupSummary> own, List<Report> reports, List<GroupSummary> external) {
        SortedMap<String, Double> numbers = new TreeMap<>();
        double filled = 0;
        double receivers = 0;
        for (Report report : reports) {
            String prefix = "node/" + names.get(report.node()) + "/exchange/";
            int wanted = decisions.shares().get(report.node()).external();
            numbers.put(prefix + "wanted", (double) wanted);
            numbers.put(prefix + "training_reward", StepMetrics.reward(all(report.node(), own, external)));
            if (decisions.receives(report.node())) {
                double share = (double) report.taken().size() / wanted;
                numbers.put(prefix + "filled", share);
                filled += share;
                receivers++;
            }
        }
        numbers.put("exchange/filled", receivers == 0 ? 0 : filled / receivers);
        numbers.put(
                "exchange/examined",
                reports.stream().mapToDouble(Report::examined).sum());
        numbers.put("exchange/training_reward", meanOverNodes(own, external));
        double offered = reports.stream().mapToDouble(Report::offered).sum();
        if (offered > 0) {
            numbers.put(
                    "exchange/bytes_per_group",
                    reports.stream().mapToDouble(Report::bytes).sum() / offered);
        }
        logp(external).ifPresent(logp -> numbers.put("exchange/external_logp", logp));
        return numbers;
    }

    private double meanOverNodes(List<GroupSummary> own, List<GroupSummary> external) {
        double sum = 0;
        for (int node = 0; node < names.size(); node++) {
            sum += StepMetrics.reward(all(node, own, external));
        }
        return sum / names.size();
    }

    private static List<GroupSummary> all(int node, List<GroupSummary> own, List<GroupSummary> external) {
        List<GroupSummary> all = new ArrayList<>(NodeDecisions.of(node, own));
        all.addAll(NodeDecisions.of(node, external));
        return all;
    }

    /** Returns the mean log-probability of external tokens under the receiving node's policy. */
    private static Optional<Double> logp(List<GroupSummary> external) {
        double sum = 0;
        double tokens = 0;
        for (GroupSummary group : external) {
            for (SampleSummary sample : group.samples()) {
                sum += sample.logp();
                tokens += sample.tokens();
            }
        }
        return tokens == 0 ? Optional.empty() : Optional.of(sum / tokens);
    }
}
