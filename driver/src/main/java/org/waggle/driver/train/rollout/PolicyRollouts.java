package org.waggle.driver.train.rollout;

import java.util.List;
import org.waggle.driver.spark.state.Policies;
import org.waggle.driver.train.context.RunContext;
import org.waggle.driver.train.stage.RolloutStage;
import org.waggle.driver.train.stage.ScoreStage.Scored;
import org.waggle.executor.score.ScoreWorker;

/** Completions that the current policies sample on the executors. */
public final class PolicyRollouts implements Rollouts {
    private final RolloutStage rolloutStage;
    private final RolloutRounds rounds;

    public PolicyRollouts(RolloutPhase phase, RunContext context) {
        this.rolloutStage = new RolloutStage(context, context.reuse().get(phase.name()));
        this.rounds = new RolloutRounds(phase, context);
    }

    @Override
    public Scored draw(NodeDecisions decisions, List<ScoreWorker> judges, Policies policies) {
        return rounds.run(
                decisions,
                (requests, round) -> rounds.scored(
                        decisions.step(),
                        judges,
                        () -> rolloutStage.run(
                                rounds.workers(decisions.step(), judges), requests, policies, rounds.notes(round))));
    }
}
