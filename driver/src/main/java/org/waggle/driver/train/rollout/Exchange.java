package org.waggle.driver.train.rollout;

import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.recipe.ExchangeRecipe;
import org.waggle.common.spi.Draw;
import org.waggle.driver.observe.metrics.MetricsLine;
import org.waggle.driver.spark.state.Policies;
import org.waggle.driver.train.context.RunContext;
import org.waggle.driver.train.stage.ScoreStage.Scored;
import org.waggle.executor.learn.gradient.BehaviourPolicy;
import org.waggle.executor.score.ScoreWorker;

/** Shares rollouts between the nodes of a run, so that they can train on groups that others sampled. */
public interface Exchange extends AutoCloseable {
    /** Returns how many local and external groups each node uses per round, [nodes]. */
    List<Draw.Shares> shares(RolloutPhase phase);

    /**
     * Returns the round's groups, including those that nodes receive from others.
     *
     * @param judges each node's scorer, [nodes]
     * @param own the groups that the nodes sampled themselves
     */
    Round after(NodeDecisions decisions, List<ScoreWorker> judges, Scored own, Policies policies);

    @Override
    void close();

    /**
     * The training data of all nodes after an exchange.
     *
     * @param scored all groups
     * @param behaviour which policy is treated as having sampled a completion
     * @param numbers the exchange's metrics, by name
     */
    record Round(Scored scored, BehaviourPolicy behaviour, Map<String, Double> numbers) {}

    /** An exchange's recipe settings, which open the exchange when a run starts or resumes. */
    interface Opener extends ExchangeRecipe {
        /** Opens the exchange for a run. The caller must close it. */
        Exchange open(RunContext context, Run run);
    }

    /**
     * The run that an exchange belongs to.
     *
     * @param folder where to store state that must survive a driver restart
     * @param finished the last completed step that will not be repeated; 0 for none
     * @param lines the metrics of all steps so far, including those before a resume
     * @param log receives messages for the user
     */
    record Run(RunFolder folder, int finished, Supplier<List<MetricsLine>> lines, Consumer<String> log) {}

    /** Opens the exchange configured in the run's recipe. */
    static Exchange of(RunContext context, Run run) {
        return context.recipe().exchange() instanceof Opener opener ? opener.open(context, run) : none(context);
    }

    /** Returns an exchange that shares nothing. */
    private static Exchange none(RunContext context) {
        return new Exchange() {
            @Override
            public List<Draw.Shares> shares(RolloutPhase phase) {
                return context.each(node -> new Draw.Shares(phase.problems(), 0));
            }

            @Override
            public Round after(NodeDecisions decisions, List<ScoreWorker> judges, Scored own, Policies policies) {
                return new Round(own, new BehaviourPolicy.Recorded(), Map.of());
            }

            @Override
            public void close() {}
        };
    }
}
