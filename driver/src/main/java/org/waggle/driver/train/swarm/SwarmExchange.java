package org.waggle.driver.train.swarm;

import java.util.List;
import java.util.Map;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.GroupSummary;
import org.waggle.common.spi.Draw;
import org.waggle.driver.spark.state.Policies;
import org.waggle.driver.train.context.RunContext;
import org.waggle.driver.train.plan.Step;
import org.waggle.driver.train.rollout.Exchange;
import org.waggle.driver.train.rollout.Exchange.Run;
import org.waggle.driver.train.rollout.NodeDecisions;
import org.waggle.driver.train.rollout.RolloutPhase;
import org.waggle.driver.train.stage.ScoreStage.Scored;
import org.waggle.driver.train.swarm.ExchangeStage.Taken;
import org.waggle.executor.call.guard.Guarded;
import org.waggle.executor.score.ScoreWorker;
import org.waggle.executor.swarm.ExchangeWorker;
import org.waggle.executor.swarm.ExternalScoring;
import org.waggle.executor.swarm.OffPolicyCorrection;

/**
 * Adds external groups to each node's own groups in a round. A lazy implementation of SAPO's {@code SampleExternal}
 * (arXiv:2509.08721, algorithm 1).
 */
final class SwarmExchange implements Exchange {
    private final RunContext context;
    private final Sharing sharing;
    private final ExchangeHistory history;
    private final Peers peers;
    private final ExchangeStage stage;

    /** Creates an exchange that closes {@code peers} when it is closed. */
    SwarmExchange(RunContext context, Sharing sharing, Run run, Peers peers) {
        this.context = context;
        this.sharing = sharing;
        this.history = new ExchangeHistory(context.names(), run.lines());
        this.peers = peers;
        this.stage = new ExchangeStage(context);
    }

    @Override
    public List<Draw.Shares> shares(RolloutPhase phase) {
        Draw.Shares explicit = new Draw.Shares(phase.problems(), sharing.external());
        return context.names().stream()
                .map(name -> draw(phase)
                        .callWithoutTimeout(name, draw -> draw.shares(explicit, history.rounds(phase.name(), name))))
                .toList();
    }

    @Override
    public Round after(NodeDecisions decisions, List<ScoreWorker> judges, Scored own, Policies policies) {
        Step step = decisions.step();
        context.describe(step.stage("exchange"));
        Taken judged = stage.exchange(
                context.each(node -> worker(decisions, judges.get(node), node)), peers.offers(decisions, sharing, own));
        Map<String, Double> settled = peers.settle(decisions, own, judged);
        context.describe(step.stage("arrival"));
        Taken taken = stage.arrival(arrival(decisions.phase()), judged, policies);
        List<GroupSummary> external = taken.summaries();
        Map<String, Double> numbers =
                new SwarmMetrics(context.names(), decisions).of(own.summaries(), taken.reports(), external);
        numbers.putAll(settled);
        return new Round(
                own.and(taken.batches(), external, taken::close),
                new OffPolicyCorrection(sharing.offPolicy()),
                numbers);
    }

    @Override
    public void close() {
        peers.close();
    }

    private ExchangeWorker worker(NodeDecisions decisions, ScoreWorker judge, int node) {
        RolloutPhase phase = decisions.phase();
        return new ExchangeWorker(
                judge,
                draw(phase),
                decisions.shares().get(node).external(),
                phase.sampler().settings(),
                sharing.lengthFactor(),
                new GroupId(decisions.step().number(), node, phase.problems()));
    }

    private ExternalScoring arrival(RolloutPhase phase) {
        return new ExternalScoring(
                phase.sampler().settings().scoringTemperature(),
                context.engine().microBatchTokens());
    }

    private Guarded<Draw> draw(RolloutPhase phase) {
        return context.guarded("draw", sharing.draw(), phase);
    }
}
