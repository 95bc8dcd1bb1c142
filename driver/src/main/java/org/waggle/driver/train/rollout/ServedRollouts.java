package org.waggle.driver.train.rollout;

import java.util.List;
import org.apache.spark.api.java.JavaRDD;
import org.jspecify.annotations.Nullable;
import org.waggle.common.arrow.ArrowBatch;
import org.waggle.driver.spark.state.Policies;
import org.waggle.driver.train.context.RunContext;
import org.waggle.driver.train.plan.Lookahead;
import org.waggle.driver.train.plan.Step;
import org.waggle.driver.train.stage.AnnotationStage;
import org.waggle.driver.train.stage.PublishStage;
import org.waggle.driver.train.stage.RolloutStage;
import org.waggle.driver.train.stage.ScoreStage.Scored;
import org.waggle.executor.rollout.RolloutRequest;
import org.waggle.executor.rollout.RolloutWorker;
import org.waggle.executor.rollout.vllm.Deployment;
import org.waggle.executor.rollout.vllm.Fleet;
import org.waggle.executor.rollout.vllm.Publication;
import org.waggle.executor.score.ScoreWorker;

/**
 * Completions from inference servers. With staleness 1, step t + 1 samples from the policy that step t began with,
 * whether it does so during step t or after resuming.
 */
public final class ServedRollouts implements Rollouts {
    private final RunContext context;
    private final Fleet fleet;
    private final RolloutStage rolloutStage;
    private final RolloutRounds rounds;
    private @Nullable PendingBatch pending;

    /** The rollout stage of one round. */
    @FunctionalInterface
    private interface Sampling {
        JavaRDD<ArrowBatch> of(List<RolloutRequest> requests, Deployment servers, int round);
    }

    public ServedRollouts(RolloutPhase phase, RunContext context, Fleet fleet) {
        this.context = context;
        this.fleet = fleet;
        this.rolloutStage = new RolloutStage(context);
        this.rounds = new RolloutRounds(phase, context);
    }

    @Override
    public Scored draw(NodeDecisions decisions, List<ScoreWorker> judges, Policies policies) {
        Step step = decisions.step();
        Publication version = fleet.publications().of(step.number()).orElseGet(() -> publish(step, policies));
        if (context.recipe().rollouts().staleness() == 0) {
            return sample(
                    decisions,
                    judges,
                    version,
                    (requests, servers, round) -> rolloutStage.served(
                            worker(step, judges), requests, servers, policies, rounds.notes(round)));
        }
        Scored scored = pending == null ? unannotated(decisions, judges, version) : pending.take();
        pending = null;
        // The trainer no longer has the weights that sampled, so entropies and values come from the current ones.
        context.describe(step.stage("annotate"));
        return new AnnotationStage(context).run(scored, policies, rounds.notes(0));
    }

    @Override
    public Lookahead drawAhead(NodeDecisions decisions, List<ScoreWorker> judges, Policies policies) {
        // Not in the background: the first update may overwrite these weights.
        Publication version = publish(decisions.step(), policies);
        pending = PendingBatch.start(context, () -> unannotated(decisions, judges, version));
        return pending;
    }

    private RolloutWorker worker(Step step, List<ScoreWorker> judges) {
        return rounds.workers(step, judges).get(0);
    }

    private Publication publish(Step step, Policies policies) {
        context.describe(step.stage("publish"));
        Publication version = new PublishStage(context).write(policies);
        fleet.publications().put(step.number(), version);
        return version;
    }

    /**
     * Samples and scores a batch without the values that need the trainer's weights, such as critic predictions. Drops
     * the batch's lineage so that Spark cannot recompute it, because the servers load the next weights while it is in
     * use.
     */
    private Scored unannotated(NodeDecisions decisions, List<ScoreWorker> judges, Publication version) {
        Sampling sampling =
                (requests, servers, round) -> rolloutStage.served(worker(decisions.step(), judges), requests, servers);
        return sample(decisions, judges, version, sampling).withoutLineage(context.storage());
    }

    private Scored sample(NodeDecisions decisions, List<ScoreWorker> judges, Publication version, Sampling sampling) {
        fleet.load(version);
        return rounds.run(
                decisions,
                (requests, round) -> fleet.sampling(servers ->
                        rounds.scored(decisions.step(), judges, () -> sampling.of(requests, servers, round))));
    }
}
