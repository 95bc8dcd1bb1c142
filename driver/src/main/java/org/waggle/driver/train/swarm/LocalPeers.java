package org.waggle.driver.train.swarm;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.spark.api.java.JavaRDD;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.GroupSummary;
import org.waggle.common.data.Seed;
import org.waggle.common.recipe.NodeRecipe;
import org.waggle.driver.train.context.RunContext;
import org.waggle.driver.train.rollout.NodeDecisions;
import org.waggle.driver.train.stage.ScoreStage.Scored;
import org.waggle.driver.train.swarm.ExchangeStage.Report;
import org.waggle.driver.train.swarm.ExchangeStage.Taken;
import org.waggle.driver.train.swarm.OfferStage.Offered;

/** Peers that are nodes of the same run. They exchange each round's groups through a Spark shuffle. */
record LocalPeers(RunContext context) implements Peers {
    @Override
    public JavaRDD<Offered> offers(NodeDecisions decisions, Sharing sharing, Scored drawn) {
        return new OfferStage(context)
                .shuffled(
                        context.each(node -> offers(decisions, sharing, node, drawn.summaries())),
                        sharing.publishLogp(),
                        drawn.batches());
    }

    /** Returns the groups that a node examines in this round, in seeded random order; none for a frozen node. */
    private List<GroupId> offers(NodeDecisions decisions, Sharing sharing, int node, List<GroupSummary> drawn) {
        if (!decisions.receives(node)) {
            return List.of();
        }
        Seed seed = decisions.exchangeSeed(node);
        List<GroupId> offers = new ArrayList<>(drawn.stream()
                .map(GroupSummary::id)
                .filter(id -> id.node() != node && isFrom(decisions.nodes().get(node), id.node()))
                .sorted(Comparator.comparingLong((GroupId id) ->
                                seed.at(id.node()).at(id.ordinal()).bits())
                        .thenComparing(Comparator.naturalOrder()))
                .toList());
        return sharing.draw().looksAtAll() || offers.size() <= sharing.limit()
                ? offers
                : List.copyOf(offers.subList(0, sharing.limit()));
    }

    private boolean isFrom(NodeRecipe receiver, int sender) {
        return receiver.drawsFrom().isEmpty()
                || receiver.drawsFrom().contains(context.names().get(sender));
    }

    @Override
    public Map<String, Double> settle(NodeDecisions decisions, Scored drawn, Taken taken) {
        Map<String, Double> numbers = new TreeMap<>();
        for (Report report : taken.reports()) {
            report.rejected()
                    .values()
                    .forEach(reason -> numbers.merge(SwarmMetrics.REJECTED + reason.label(), 1.0, Double::sum));
        }
        return numbers;
    }

    @Override
    public void close() {}
}
