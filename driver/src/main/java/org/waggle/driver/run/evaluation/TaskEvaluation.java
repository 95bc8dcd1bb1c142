package org.waggle.driver.run.evaluation;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.recipe.TaskRecipe;
import org.waggle.common.spi.Evaluator;
import org.waggle.common.spi.StepContext;
import org.waggle.common.storage.Storage;
import org.waggle.driver.run.memory.inference.InferencePlan;
import org.waggle.driver.train.stage.heldout.Measurement;
import org.waggle.executor.evaluator.CombinedEvaluator;
import org.waggle.executor.evaluator.EvaluatorTask;
import org.waggle.executor.guard.Guarded;
import org.waggle.executor.inference.EpisodeRunner;
import org.waggle.executor.policy.ModelSpec;
import org.waggle.executor.policy.OpenPolicy;
import org.waggle.executor.policy.SlotPlanner;
import org.waggle.executor.rollout.GroupSampler;
import org.waggle.executor.rollout.GroupSampling;
import org.waggle.executor.rollout.RolloutRequest;
import org.waggle.executor.rollout.RolloutWorker;
import org.waggle.executor.sampler.PlainSampler;
import org.waggle.executor.score.ChannelWorker;
import org.waggle.executor.score.EvaluationWorker;
import org.waggle.executor.score.SamplerRunner;

/**
 * Evaluates a model on a task in this process, in batches of problems.
 *
 * @param recipe the task and its rewards
 * @param evaluator computes the metrics
 * @param seed the seed for problems and sampling
 * @param judgeSeconds a reward's timeout for one problem's completions
 * @param episodes empty for single turns
 * @param search empty for plain sampling
 */
public record TaskEvaluation(
        TaskRecipe recipe,
        CombinedEvaluator evaluator,
        Seed seed,
        int judgeSeconds,
        Optional<EpisodeRunner> episodes,
        Optional<SamplerRunner> search) {
    private static final int TIMEOUT_SECONDS = 60;

    /** The fewest problems in a batch. */
    private static final int MIN_AT_ONCE = 32;

    /**
     * Evaluates the policy and returns the measurements by metric name.
     *
     * @param progress receives the number of finished problems
     */
    public SortedMap<String, Measurement> of(OpenPolicy policy, SlotPlanner slots, IntConsumer progress) {
        RolloutWorker roller = roller(policy.spec(), slots);
        int atOnce = Math.max(MIN_AT_ONCE, slots.max() / evaluator.samples());
        EvaluationWorker judge = judge();
        List<SortedMap<String, Double>> measured = new ArrayList<>();
        for (int from = 0; from < evaluator.problems(); from += atOnce) {
            judge.measure(roller.run(policy, 0, requests(from, atOnce)))
                    .forEach(problem -> measured.add(problem.metrics()));
            progress.accept(measured.size());
        }
        return Measurement.over(measured);
    }

    /** Returns a model's memory plan with the models that this evaluation loads beside it. */
    public InferencePlan planned(InferencePlan alone, Storage storage) {
        List<Object> components = new ArrayList<>(List.of(recipe.channels()));
        search.ifPresent(runner -> components.add(runner.parts()));
        episodes.ifPresent(runner -> components.add(runner.environment().component()));
        return components.size() > 1 ? alone.guidedBy(components, storage) : alone.scoredBy(components, storage);
    }

    /** Returns the split to evaluate: the held-out one, or the training split if nothing is held out. */
    public static Split split(TaskRecipe recipe) {
        return recipe.task().size(Split.HELD_OUT) > 0 ? Split.HELD_OUT : Split.TRAIN;
    }

    /** Returns the first {@code count} problems of the evaluated split. */
    public static List<Problem> problems(TaskRecipe recipe, int count, Seed seed) {
        Split split = split(recipe);
        return Guarded.of(recipe.task(), TIMEOUT_SECONDS)
                .callEach(
                        LongStream.range(0, count).boxed().toList(),
                        index -> "problem " + index,
                        (it, index) -> it.problem(seed, split, index));
    }

    private List<RolloutRequest> requests(int from, int count) {
        return IntStream.range(from, Math.min(from + count, evaluator.problems()))
                .mapToObj(i -> new RolloutRequest(new GroupId(1, 0, i), i, 0, evaluator.samples(), 0))
                .toList();
    }

    private RolloutWorker roller(ModelSpec model, SlotPlanner slots) {
        GroupSampling single = search.orElseGet(() -> new SamplerRunner(new PlainSampler(evaluator.sampling()), null))
                .sampling(slots);
        GroupSampler sampler = episodes.map(runner -> runner.sampler(model, evaluator.sampling(), slots))
                .orElse(single.sampler());
        return new RolloutWorker(
                Guarded.of(recipe.task(), TIMEOUT_SECONDS).with(new EvaluatorTask(recipe.task(), evaluator)),
                split(recipe),
                sampler,
                seed,
                seed.at("evaluation"),
                single.slots(),
                single.scorer().orElse(null));
    }

    private EvaluationWorker judge() {
        Guarded<Evaluator> guarded = new Guarded<>("evaluator", evaluator, TIMEOUT_SECONDS);
        return new EvaluationWorker(
                guarded,
                new ChannelWorker(
                        recipe.channels(),
                        judgeSeconds,
                        StepContext.single(seed).with(recipe.task().optionalColumns())));
    }
}
