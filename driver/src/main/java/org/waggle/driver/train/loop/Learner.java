package org.waggle.driver.train.loop;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.waggle.common.data.Seed;
import org.waggle.common.data.WeightedSums;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.ModelRecipe;
import org.waggle.common.recipe.OptimizerRecipe;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.spi.Objective;
import org.waggle.driver.spark.state.Policies;
import org.waggle.driver.spark.state.ReducedShard;
import org.waggle.driver.spark.state.ShardLayout;
import org.waggle.driver.train.context.RunContext;
import org.waggle.driver.train.phase.AdapterDropout;
import org.waggle.driver.train.phase.TextPhase;
import org.waggle.driver.train.plan.Experience;
import org.waggle.driver.train.plan.Step;
import org.waggle.driver.train.rollout.RolloutPhase;
import org.waggle.driver.train.stage.GradientStage;
import org.waggle.driver.train.stage.GradientStage.Gradient;
import org.waggle.driver.train.stage.GradientStage.NodeWork;
import org.waggle.driver.train.stage.ShardUpdate;
import org.waggle.driver.train.stage.UpdateStage;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.engine.optimizer.FlatRange;
import org.waggle.executor.engine.optimizer.LearningRate;
import org.waggle.executor.learn.gradient.GradientWorker;
import org.waggle.executor.learn.gradient.GradientWorker.Ratios;
import org.waggle.executor.learn.gradient.SamplerMismatch;
import org.waggle.executor.model.lora.FrozenParameters;
import org.waggle.executor.model.lora.PromptTuning;
import org.waggle.executor.model.policy.ModelSpec;

/** One update: gradient → shuffle by shard → global norm → AdamW. */
public final class Learner {
    private final RunContext context;
    private final GradientStage gradientStage;
    private final UpdateStage updateStage;
    private final ShardLayout layout;
    private final Map<String, List<List<FlatRange>>> frozenByPhase = new HashMap<>();

    public Learner(RunContext context, UpdateStage updateStage) {
        this.context = context;
        this.gradientStage = new GradientStage(context);
        this.updateStage = updateStage;
        this.layout = context.shardLayout();
    }

    /** Returns the ranges that a phase leaves unchanged, [nodes][ranges]. */
    private List<List<FlatRange>> frozen(PhaseRecipe phase) {
        return frozenByPhase.computeIfAbsent(phase.name(), name -> context.each(node -> frozen(phase, node)));
    }

    private List<FlatRange> frozen(PhaseRecipe phase, int node) {
        ModelSpec spec = context.specs().get(node);
        ModelRecipe model = Objects.requireNonNull(
                context.recipe().model(context.nodeRecipes().get(node).model()));
        return Stream.concat(
                        new FrozenParameters(model.frozen(), spec.trained()).ranges().stream(),
                        new PromptTuning(phase, spec).frozen().stream())
                .toList();
    }

    /**
     * The result of an update.
     *
     * @param policies the next version, or the same one if there was nothing to train on
     * @param sums the update's metrics, including {@code loss}, {@code grad_norm} and {@code lr}
     */
    public record Learned(Policies policies, WeightedSums sums) {}

    /** Takes one optimizer step on the objective, or skips it if the batch is empty. */
    Learned update(Step step, int update, Experience experience, Policies current) {
        Policies policies = update == 0 ? updateStage.withValueBiases(experience.valueBiases(), current) : current;
        if (!experience.plan().hasWork(update)) {
            return new Learned(policies, new WeightedSums());
        }
        context.describe(step.stage("gradient"));
        try (Gradient gradient = gradient(step, update, experience, policies)) {
            context.describe(step.stage("update"));
            List<OptimizerRecipe> recipes =
                    context.each(node -> context.nodeRecipes().get(node).optimizer(step.phase()));
            double[] rates = rates(step, update, recipes, experience);
            List<Double> norms = norms(step, gradient);
            Policies next = updateStage.run(
                    ShardUpdate.of(
                                    recipes,
                                    rates,
                                    norms,
                                    layout,
                                    context.specs(),
                                    step.phase().objective().valueLearningRate())
                            .sparing(frozen(step.phase())),
                    gradient,
                    policies);
            return new Learned(next, report(gradient, rates, norms));
        }
    }

    private Gradient gradient(Step step, int update, Experience experience, Policies policies) {
        BiFunction<Objective, Policies, Gradient> gradient = (objective, at) -> gradientStage.run(
                work(workers(objective, step, update, experience), step, update), update, experience, at, step.phase());
        Objective objective = step.phase().objective();
        if (objective.innerStep().isEmpty()) {
            return gradient.apply(objective, policies);
        }
        Objective.InnerStep inner = objective.innerStep().orElseThrow();
        try (Gradient first = gradient.apply(inner.objective(), policies);
                UpdateStage.Trial trial = updateStage.trial(inner.learningRate(), first, policies)) {
            return gradient.apply(objective, trial.policies());
        }
    }

    /** Returns each node's learning rate, [nodes], with NaN for nodes that have nothing to train on. */
    private static double[] rates(Step step, int update, List<OptimizerRecipe> recipes, Experience experience) {
        double[] rates = new double[recipes.size()];
        for (int node = 0; node < rates.length; node++) {
            boolean works = experience.plan().totals(update).get(node).items() > 0;
            rates[node] = works
                    ? LearningRate.of(recipes.get(node), step.phase().updates()).at(step.plannedUpdate(update))
                    : Double.NaN;
        }
        return rates;
    }

    private List<NodeWork> work(List<GradientWorker> workers, Step step, int update) {
        Seed seed = context.seed().at("dropout").at(step.number()).at(update);
        return context.each(node -> new NodeWork(
                workers.get(node),
                new AdapterDropout(context.recipe(), context.specs().get(node)).in(step.phase(), seed.at(node)),
                frozen(step.phase()).get(node)));
    }

    private List<GradientWorker> workers(Objective objective, Step step, int update, Experience experience) {
        boolean isOnPolicy = experience.fresh() && experience.plan().updates() == 1;
        Ratios sampled = isOnPolicy ? Ratios.ON_POLICY : Ratios.RECORDED;
        Ratios ratios = step.phase() instanceof TextPhase ? Ratios.SUPERVISED : sampled;
        SamplerMismatch gap = experience.fresh() && !experience.batch().isEmpty() ? gap(step.phase(), update) : null;
        return experience.plan().totals(update).stream()
                .map(totals -> new GradientWorker(
                        context.guarded("objective", objective, step.phase()),
                        totals,
                        experience.temperature(),
                        context.engine().microBatchTokens(),
                        ratios,
                        gap))
                .toList();
    }

    private static @Nullable SamplerMismatch gap(PhaseRecipe phase, int update) {
        if (phase instanceof RolloutPhase rl && rl.notesOldLogp()) {
            return new SamplerMismatch(phase.correction(), SamplerMismatch.Trainer.NOTED);
        }
        // At the first update, any gap comes from the sampler's arithmetic or from its staleness.
        return update == 0 ? new SamplerMismatch(phase.correction(), SamplerMismatch.Trainer.CURRENT) : null;
    }

    /** Returns each node's global gradient norm. Throws on a non-finite gradient, naming the parameter. */
    private List<Double> norms(Step step, Gradient gradient) {
        double[] squares = new double[context.specs().size()];
        for (ReducedShard.Partial partial : gradient.partials()) {
            if (partial.firstBad() >= 0) {
                throw new RunException(
                        FailureKind.NUMERIC,
                        "Cannot continue after step %d: the gradient of %s is not finite (shard %d; lower the learning rate, clip the norm, or look for extreme rewards)"
                                .formatted(step.number() - 1, parameter(partial), partial.index()));
            }
            squares[layout.node(partial.index())] += partial.squaredNorm();
        }
        return Arrays.stream(squares).map(Math::sqrt).boxed().toList();
    }

    private String parameter(ReducedShard.Partial partial) {
        long place = layout.from(partial.index()) + partial.firstBad();
        return context.specs().get(layout.node(partial.index())).trained().stream()
                .filter(parameter -> place < parameter.offset() + parameter.size())
                .findFirst()
                .map(Parameter::name)
                .orElse("a parameter");
    }

    private static WeightedSums report(Gradient gradient, double[] rates, List<Double> norms) {
        WeightedSums sums = new WeightedSums();
        gradient.partials().forEach(partial -> sums.add(partial.sums()));
        int nodes = 0;
        for (int node = 0; node < rates.length; node++) {
            if (!Double.isNaN(rates[node])) {
                sums.add("grad_norm", norms.get(node), 1).add("lr", rates[node], 1);
                nodes++;
            }
        }
        // Lanes report partial losses with weight 0. Adding the node count gives the mean over nodes.
        return sums.add("loss", 0, nodes);
    }
}
