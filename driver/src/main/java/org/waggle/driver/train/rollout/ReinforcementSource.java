package org.waggle.driver.train.rollout;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.spark.api.java.JavaRDD;
import org.waggle.common.arrow.ArrowBatch;
import org.waggle.common.data.GroupSummary;
import org.waggle.common.data.Pick;
import org.waggle.common.data.Seed;
import org.waggle.common.spi.Draw;
import org.waggle.common.spi.StepContext;
import org.waggle.driver.spark.state.Policies;
import org.waggle.driver.train.context.RunContext;
import org.waggle.driver.train.plan.ComponentStates;
import org.waggle.driver.train.plan.Experience;
import org.waggle.driver.train.plan.ExperienceSource;
import org.waggle.driver.train.plan.Lookahead;
import org.waggle.driver.train.plan.Step;
import org.waggle.driver.train.plan.TrainingPlan;
import org.waggle.driver.train.stage.AnnotationStage;
import org.waggle.driver.train.stage.LearnStage;
import org.waggle.driver.train.stage.SampleStore;
import org.waggle.driver.train.stage.ScoreStage.Scored;
import org.waggle.driver.train.stage.SelectStage;
import org.waggle.executor.learn.gradient.ItemWorker;
import org.waggle.executor.learn.gradient.ReferenceLogRatios;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.score.ChannelWorker;
import org.waggle.executor.score.ScoreWorker;

/**
 * Builds RL batches: rollout → shuffle by group → score → exchange → advantage → select → shuffle to gradient lanes.
 */
public record ReinforcementSource(
        RolloutPhase phase, RunContext context, Rollouts rollouts, SampleStore store, Exchange exchange)
        implements ExperienceSource {
    @Override
    public Experience collect(Step step, Policies policies, ComponentStates states) {
        NodeDecisions decisions = decisions(step, states);
        LearnStage learning = new LearnStage(context, step, states);
        List<ScoreWorker> judges = scoreWorkers(step, learning);
        Scored own = rollouts.draw(decisions, judges, policies);
        List<String> findings = Review.of(context, step, own);
        Exchange.Round round = exchange.after(decisions, judges, own, policies);
        Scored annotated = withLogRatios(step, round.scored(), policies);
        Map<Integer, Float> biases = critics().initialBiases(step, annotated);
        Scored scored = Critics.withBiases(biases, annotated);
        List<Pick> picks = decisions.picks(scored.summaries());
        Seed order = context.seed().at("mini-batches").at(step.number());
        TrainingPlan plan =
                TrainingPlan.of(picks, scored.summaries(), batchLayout(), order).first(step.updates());
        ItemWorker worker = new ItemWorker(decisions.estimators(node -> scored.of(node, picks)), round.behaviour());
        SortedMap<String, Double> numbers = ownMetrics(own.summaries());
        numbers.putAll(round.numbers());
        numbers.putAll(advantageMetrics(scored, worker));
        numbers.putAll(StepMetrics.ofData(context.recipe().task(), step));
        SortedMap<String, byte[]> learned = phase.replays() ? states.learned() : learning.run(own.batches());
        context.describe(step.stage("select"));
        SelectStage selectStage = new SelectStage(context);
        JavaRDD<ArrowBatch> items =
                selectStage.run(worker, store.writer(step, plan, policies.version()), scored.batches());
        return new Experience(
                items,
                worker.choosesTokens() ? selectStage.counted(plan, items) : plan,
                own.summaries(),
                numbers,
                rollouts.temperature(phase.sampler().settings()),
                rollouts.areFresh(),
                decisions.statesAfter(scored.summaries()).with(learned),
                biases,
                findings,
                () -> {
                    scored.close();
                    learning.release();
                });
    }

    @Override
    public Lookahead sampleAhead(Step step, Policies policies, ComponentStates states) {
        return rollouts.drawAhead(
                decisions(step, states), scoreWorkers(step, new LearnStage(context, step, states)), policies);
    }

    private Critics critics() {
        return new Critics(phase, context.specs().size());
    }

    private Scored withLogRatios(Step step, Scored scored, Policies policies) {
        if (!phase.advantage().usesReference()) {
            return scored;
        }
        context.describe(step.stage("reference"));
        return new AnnotationStage(context)
                .withReference(
                        scored,
                        policies,
                        phase.reference(),
                        new ReferenceLogRatios(context.engine().microBatchTokens())::noted);
    }

    private SortedMap<String, Double> ownMetrics(List<GroupSummary> own) {
        SortedMap<String, Double> metrics = StepMetrics.ofNodes(context.names(), own);
        metrics.putAll(rollouts.metrics(own));
        metrics.putAll(TruncatedCredit.metrics(context.recipe().rewards(), own));
        return metrics;
    }

    private Map<String, Double> advantageMetrics(Scored scored, ItemWorker worker) {
        Map<String, Double> metrics = new TreeMap<>(
                critics().metrics(scored, node -> worker.estimators().get(node).component()));
        if (phase.advantage().usesReference()) {
            metrics.put(
                    "rollout_kl",
                    scored.of(0, List.of()).tokenMoments(ReferenceLogRatios::of).mean());
        }
        return metrics;
    }

    private NodeDecisions decisions(Step step, ComponentStates states) {
        return new NodeDecisions(
                step,
                phase,
                context.nodeRecipes(),
                step.problems() < phase.problems()
                        ? context.each(node -> new Draw.Shares(step.problems(), 0))
                        : exchange.shares(phase),
                context.seed(),
                states,
                context.engine().componentTimeoutSeconds());
    }

    private List<ScoreWorker> scoreWorkers(Step step, LearnStage learning) {
        return context
                .each(node -> new ChannelWorker(
                                learning.rewards(node),
                                context.engine().componentTimeoutSeconds(),
                                phase.failedRewards(),
                                new StepContext(
                                        step.inPhase(),
                                        phase.steps(),
                                        context.seed(),
                                        context.nodeRecipes().get(node).task().optionalColumns()))
                        .forPolicies(
                                context.specs().stream().map(ModelSpec::prompts).toList()))
                .stream()
                .map(channels -> new ScoreWorker(channels, context.guarded("composer", phase.composer(), phase)))
                .toList();
    }

    private TrainingPlan.BatchLayout batchLayout() {
        return new TrainingPlan.BatchLayout(
                phase.epochs(),
                phase.miniBatches(),
                phase.splitGroups(),
                context.specs().stream()
                        .map(spec -> spec.modality().tokenCost())
                        .toList(),
                context.engine().lanes(),
                phase.sampler().settings().maxTokens(),
                rollouts.homeLanes());
    }
}
