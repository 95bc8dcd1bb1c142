package org.waggle.driver.train.stage.heldout;

import java.io.Serializable;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.spark.api.java.JavaRDD;
import org.waggle.common.arrow.ArrowBatch;
import org.waggle.common.arrow.GroupCodec;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.failure.RunException;
import org.waggle.common.message.Term;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.spi.Evaluator;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.Sampler;
import org.waggle.common.spi.StepContext;
import org.waggle.common.spi.Task;
import org.waggle.common.warning.WarningKind;
import org.waggle.driver.spark.Transfers;
import org.waggle.driver.spark.state.Policies;
import org.waggle.driver.train.context.RunContext;
import org.waggle.driver.train.stage.Batches;
import org.waggle.driver.train.stage.RolloutStage;
import org.waggle.executor.call.guard.Guarded;
import org.waggle.executor.model.Model;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.SlotPlanner;
import org.waggle.executor.prompt.task.HeldOutSets;
import org.waggle.executor.rollout.GroupSampler;
import org.waggle.executor.rollout.RolloutWorker;
import org.waggle.executor.rollout.SingleTurns;
import org.waggle.executor.rollout.inference.EpisodeRunner;
import org.waggle.executor.rollout.sampler.PlainSampler;
import org.waggle.executor.score.BlindGuide;
import org.waggle.executor.score.ChannelWorker;
import org.waggle.executor.score.CutAnswers;
import org.waggle.executor.score.EvaluationWorker;
import org.waggle.executor.score.EvaluationWorker.Evaluated;
import org.waggle.executor.score.EvaluationWorker.Measured;
import org.waggle.executor.score.environment.PythonEnvironment;
import org.waggle.executor.score.evaluator.CombinedEvaluator;
import org.waggle.executor.score.evaluator.EvaluatorTask;

/**
 * Samples completions for held-out problems as in training, and scores them on the executors. Only metrics reach the
 * driver.
 */
public final class EvaluationStage {
    /** The metric that counts completions dropped because a reward failed; absent if there are none. */
    public static final String DROPPED = "dropped";

    private final RunContext context;
    private final SlotPlanner slots;
    private final double maxCutReasoning;
    private final HeldOutSampling sampling;
    private final RolloutStage.Notes initialScores;

    /**
     * Creates the stage for a run.
     *
     * @param initial reads the models that training began with, [nodes]; called only if an evaluator uses them
     */
    public EvaluationStage(RunContext context, Supplier<List<Model>> initial) {
        this(context, initial, SlotPlanner.fixed(context.engine()), 1);
    }

    /**
     * Creates the stage for GPUs that the recipe's slots may not have been chosen for.
     *
     * @param maxCutReasoning the share of an evaluator's completions that may be cut off before their answer
     */
    public EvaluationStage(
            RunContext context, Supplier<List<Model>> initial, SlotPlanner slots, double maxCutReasoning) {
        this.maxCutReasoning = maxCutReasoning;
        this.context = context;
        this.slots = slots;
        this.sampling = new HeldOutSampling(context);
        this.initialScores = context.recipe().evaluators().values().stream().anyMatch(Evaluator::usesInitialModel)
                ? InitialModels.of(context, initial.get())
                : RolloutStage.NO_NOTES;
    }

    /**
     * Checks the inference servers now, so that unsuitable ones do not fail a later step.
     *
     * @throws org.waggle.common.failure.RunException if none is usable
     */
    public void checkServers(Policies policies) {
        new ServerCheckStage(context).run(policies);
    }

    /**
     * Runs all of the recipe's evaluators on every node's policy, with the same problems for all nodes.
     *
     * @param step the step just finished, which seeds the sampling
     * @return each node's measurements, keyed by EVALUATOR/METRIC, [nodes]
     */
    public List<SortedMap<String, Measurement>> run(int step, Policies policies) {
        return run(step, policies, (evaluator, set, part, problems) -> {});
    }

    /** Takes a task's scored completions on its executor. A retried task gives them again. */
    @FunctionalInterface
    public interface Output extends Serializable {
        /**
         * Takes the problems of one task.
         *
         * @param set the name of the held-out set; empty if the task has no named sets
         * @param part the number of the task among those of this evaluator and set, from 0
         */
        void write(String evaluator, String set, int part, List<Evaluated> problems);
    }

    /** Where the tasks of one evaluator and set write. */
    private record Destination(Output output, String evaluator, String set) implements Serializable {}

    /** As {@link #run(int, Policies)}, and gives the scored completions to an output. */
    public List<SortedMap<String, Measurement>> run(int step, Policies policies, Output output) {
        List<SortedMap<String, Measurement>> all = context.each(node -> new TreeMap<>());
        context.recipe().evaluators().forEach((name, evaluator) -> {
            if (context.recipe().problems(evaluator) == 0) {
                return;
            }
            context.describe("step %d · evaluate %s".formatted(step, name));
            List<SortedMap<String, Measurement>> nodes =
                    SetMeasurements.of(context.recipe().task(), (set, task) -> {
                        List<Measured> problems =
                                measure(step, name, evaluator, task, policies, new Destination(output, name, set));
                        requireRoom(name, evaluator, problems);
                        requireTools(problems);
                        return context.each(node -> measurements(
                                evaluator,
                                problems.stream()
                                        .filter(problem -> problem.group().node() == node)
                                        .toList()));
                    });
            for (int node = 0; node < all.size(); node++) {
                SortedMap<String, Measurement> own = all.get(node);
                nodes.get(node).forEach((metric, measurement) -> own.put(name + "/" + metric, measurement));
            }
        });
        return all;
    }

    private void requireRoom(String name, Evaluator evaluator, List<Measured> problems) {
        String limit = evaluator instanceof CombinedEvaluator
                ? "--max-tokens"
                : Term.KEY.of("max-tokens") + " of the evaluator " + name;
        problems.stream()
                .map(Measured::cut)
                .reduce(CutAnswers.NONE, CutAnswers::plus)
                .requireAtMost(
                        maxCutReasoning, "evaluate", limit, evaluator.sampling().maxTokens());
    }

    /** A score without working tools would be that of the policy's guesses. */
    private void requireTools(List<Measured> problems) {
        String name = WarningKind.FAILING_TOOL.id();
        List<String> errors = problems.stream()
                .map(Measured::toolError)
                .filter(error -> !error.isEmpty())
                .toList();
        if (2 * errors.size() > problems.size()
                && !context.recipe().warnings().allow().contains(name)) {
            throw RunException.input(
                    "Cannot evaluate: in %d of %d problems, %s (give the executors what the tool needs, or go on with %s)",
                    errors.size(), problems.size(), errors.get(0), Term.ALLOW_WARNINGS.of(name));
        }
    }

    private List<Measured> measure(
            int step, String name, Evaluator evaluator, Task task, Policies policies, Destination to) {
        Seed seed = context.seed().at("evaluation").at(name);
        int timeout = context.engine().componentTimeoutSeconds();
        SortedMap<String, Reward> rewards = context.code().evaluation(context.recipe(), step);
        Set<String> columns = task.optionalColumns();
        ChannelWorker channels = new ChannelWorker(
                        rewards,
                        timeout,
                        context.recipe().failedRewards(),
                        StepContext.single(seed).with(columns))
                .forPolicies(context.specs().stream().map(ModelSpec::prompts).toList());
        Sampler sampler = evaluator.search().orElseGet(() -> new PlainSampler(evaluator.sampling()));
        RolloutWorker roller = new RolloutWorker(
                context.task().with(new EvaluatorTask(task, evaluator)),
                evaluator.split(task),
                groupSampler(new Guarded<>("sampler of evaluator " + name, sampler, timeout), rewards, columns),
                context.seed(),
                seed,
                slots.atLeast(sampler.slotsNeeded()),
                RolloutWorker.ALL_TOKENS,
                sampler.usesRewards() ? BlindGuide.of(channels, sampler.rewardChannel()) : null);
        EvaluationWorker worker =
                new EvaluationWorker(new Guarded<>("evaluator " + name, evaluator, timeout), channels);
        long problems = Math.min(evaluator.problems(), task.size(evaluator.split(task)));
        return sampling.run(
                roller,
                sampling.requests(step, problems, evaluator.samples()),
                policies,
                evaluator.usesInitialModel() ? initialScores : RolloutStage.NO_NOTES,
                rollouts -> fold(rollouts, worker, to));
    }

    /** Opens only as many episodes at once as have a slot, which may be fewer than the recipe's. */
    private GroupSampler groupSampler(Guarded<Sampler> sampler, Map<String, Reward> rewards, Set<String> columns) {
        return context.environment()
                .map(played -> played.with(PythonEnvironment.withRewards(played.component(), rewards, columns)))
                .map(played -> new EpisodeRunner(played, context.recipe().episodes())
                        .sampler(context.specs().get(0), sampler.component().settings(), slots))
                .orElseGet(() -> new SingleTurns(sampler));
    }

    private List<Measured> fold(JavaRDD<ArrowBatch> rollouts, EvaluationWorker given, Destination to) {
        EvaluationWorker worker = new EvaluationWorker(
                given.evaluator(), context.code().inScript().evaluation(given.readChannels(), rollouts));
        JavaRDD<Measured> measured = rollouts.mapPartitionsWithIndex(
                (part, batches) -> {
                    List<Evaluated> problems = worker.evaluate(Batches.rows(batches, GroupCodec::decode));
                    to.output().write(to.evaluator(), to.set(), part, problems);
                    return problems.stream().map(Evaluated::measured).iterator();
                },
                false);
        return Transfers.collectSorted(
                context.placement().withRewardModels(measured), Comparator.comparing(Measured::group));
    }

    private static SortedMap<String, Measurement> measurements(Evaluator evaluator, List<Measured> problems) {
        SortedMap<String, Measurement> measured =
                Measurement.over(problems.stream().map(Measured::metrics).toList(), evaluator::usesGeometricMean);
        int dropped = problems.stream().mapToInt(Measured::dropped).sum();
        if (dropped > 0) {
            measured.put(DROPPED, new Measurement(dropped, 0));
        }
        return measured;
    }

    /** Returns a hint naming the evaluators that get fewer problems than they request; empty if none does. */
    public static String fewer(Recipe recipe) {
        SortedMap<String, Long> sizes = new TreeMap<>();
        HeldOutSets.of(recipe.task()).forEach((name, set) -> sizes.put(" of set " + name, set.size(Split.HELD_OUT)));
        if (sizes.isEmpty()) {
            sizes.put("", recipe.task().size(Split.HELD_OUT));
        }
        String fewer = recipe.evaluators().entrySet().stream()
                // Integer.MAX_VALUE means all problems.
                .filter(entry -> entry.getValue().problems() < Integer.MAX_VALUE)
                .flatMap(entry -> sizes.entrySet().stream()
                        .filter(set -> set.getValue() < entry.getValue().problems())
                        .map(set -> "the evaluator %s gets %,d instead of %,d problems%s"
                                .formatted(
                                        entry.getKey(),
                                        set.getValue(),
                                        entry.getValue().problems(),
                                        set.getKey())))
                .collect(Collectors.joining(", "));
        if (fewer.isEmpty()) {
            return "";
        }
        return sizes.values().stream().allMatch(size -> size == 0)
                ? "no problems are held out, so the evaluators give no scores (set task.held-out to a number of prompts, or pass eval_dataset in Python)"
                : fewer + " (no more are held out; see task.held-out)";
    }
}
