package org.waggle.driver.train.rollout;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.broadcast.Broadcast;
import org.waggle.common.arrow.ArrowBatch;
import org.waggle.common.arrow.GroupCodec;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.GroupSummary;
import org.waggle.driver.spark.Transfers;
import org.waggle.driver.spark.state.NodeModels;
import org.waggle.driver.spark.state.Policies;
import org.waggle.driver.train.context.RunContext;
import org.waggle.driver.train.plan.GroupAssignment;
import org.waggle.driver.train.plan.Step;
import org.waggle.driver.train.stage.ScoreStage;
import org.waggle.driver.train.stage.ScoreStage.Scored;
import org.waggle.executor.model.policy.TokenizerCache;
import org.waggle.executor.rollout.DatasetCompletions;
import org.waggle.executor.score.ScoreWorker;

/** Scores the task's own completions as if the policy had sampled them. */
public final class DatasetRollouts implements Rollouts {
    private final RolloutPhase phase;
    private final RunContext context;
    private final ScoreStage scoreStage;

    public DatasetRollouts(RolloutPhase phase, RunContext context) {
        this.phase = phase;
        this.context = context;
        this.scoreStage = new ScoreStage(context);
    }

    @Override
    public Scored draw(NodeDecisions decisions, List<ScoreWorker> judges, Policies policies) {
        Step step = decisions.step();
        context.describe(step.stage("score"));
        long first = step.firstProblem();
        long version = policies.version();
        Broadcast<NodeModels> models = context.nodes();
        List<DatasetCompletions> replies = context.each(node -> new DatasetCompletions(
                context.task(node), context.seed(node), phase.sampler().settings()));
        JavaRDD<ArrowBatch> groups = Transfers.parallelize(context.spark(), groupsByTask(step))
                .map(ids -> GroupCodec.encode(ids.stream()
                        .map(id -> replies.get(id.node())
                                .group(
                                        TokenizerCache.prompts(
                                                models.value().specs().get(id.node())),
                                        id,
                                        first + id.ordinal(),
                                        version))
                        .toList()));
        return scoreStage.run(judges, groups);
    }

    private List<List<GroupId>> groupsByTask(Step step) {
        int problems = step.problems();
        List<GroupId> ids = IntStream.range(0, context.specs().size() * problems)
                .mapToObj(index -> new GroupId(step.number(), index / problems, index % problems))
                .toList();
        return GroupAssignment.of(ids, context.lanes().count()).groupsByTask();
    }

    @Override
    public boolean areFresh() {
        return false;
    }

    @Override
    public Map<String, Double> metrics(List<GroupSummary> batch) {
        return StepMetrics.ofPairs(batch);
    }
}
