package org.waggle.driver.cli.bench;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.waggle.common.data.BatchTotals;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.TrainingItem;
import org.waggle.common.data.TrainingSequence;
import org.waggle.common.recipe.Recipe;
import org.waggle.driver.train.phase.Reinforcement;
import org.waggle.executor.call.guard.Guarded;
import org.waggle.executor.engine.GradientAccumulator;
import org.waggle.executor.engine.LaneTimer;
import org.waggle.executor.engine.Policy;
import org.waggle.executor.learn.gradient.GradientWorker;

/**
 * A synthetic training batch shaped like a recipe's step. Every lane trains on the same number of groups of dummy
 * tokens, with the real worker, micro-batching and objective.
 *
 * @param groups groups per lane
 * @param samples completions per group
 * @param completionTokens length of a completion
 * @param worker computes gradients
 */
public record BenchWork(int groups, int samples, int completionTokens, GradientWorker worker) {
    /** The length of a short question after the chat template is applied. */
    static final int PROMPT_TOKENS = 46;

    /** Creates the workload for a recipe's only phase, with every completion at the maximum length. */
    public static BenchWork of(Recipe recipe) {
        Reinforcement phase = (Reinforcement) recipe.phases().get(0);
        int samples = phase.allocator().sizeOfEveryGroup().orElseThrow();
        int tokens = phase.sampler().settings().maxTokens();
        long sequences = (long) phase.problems() * samples;
        return new BenchWork(
                phase.problems() / recipe.engine().lanes(),
                samples,
                tokens,
                new GradientWorker(
                        Guarded.of(
                                "objective",
                                phase.objective(),
                                phase.name(),
                                recipe.engine().componentTimeoutSeconds()),
                        new BatchTotals(sequences, sequences, sequences * tokens, tokens),
                        phase.sampler().settings().temperature(),
                        recipe.engine().microBatchTokens(),
                        GradientWorker.Ratios.ON_POLICY,
                        null));
    }

    /**
     * Measures the total throughput of concurrent lanes. Counts only computed tokens: each prompt once per group, and
     * all but the last token of each completion.
     */
    double tokensPerSecond(Policy policy, LaneTimer timer) {
        List<TrainingItem> items = items(policy.shape().asText().vocabulary());
        double seconds = timer.seconds(() -> {
            try (GradientAccumulator gradient = policy.accumulator()) {
                worker.run(items, gradient, null);
                // Wait for the GPU to finish.
                gradient.slice(0, 1);
            }
        });
        return timer.lanes() * tokens() / seconds;
    }

    /** Returns the tokens per lane that pass through the LM head. */
    long scored() {
        return (long) groups * samples * completionTokens;
    }

    /** Returns the tokens per lane that pass through the layers. */
    long tokens() {
        return (long) groups * (PROMPT_TOKENS + (long) samples * (completionTokens - 1));
    }

    private List<TrainingItem> items(int vocabulary) {
        return IntStream.range(0, groups * samples)
                .mapToObj(item -> item(item / samples, item % samples, vocabulary))
                .toList();
    }

    private TrainingItem item(int group, int sample, int vocabulary) {
        float[] advantage = new float[completionTokens];
        Arrays.fill(advantage, sample % 2 == 0 ? 1 : -1);
        boolean[] trained = new boolean[completionTokens];
        Arrays.fill(trained, true);
        TrainingSequence sequence = new TrainingSequence(
                ids(group, PROMPT_TOKENS, vocabulary),
                ids(1 + sample, completionTokens, vocabulary),
                new float[completionTokens],
                advantage,
                trained);
        return new TrainingItem(new GroupId(1, 0, group), new int[] {sample}, List.of(sequence), 1, 1);
    }

    static int[] ids(int first, int count, int vocabulary) {
        return IntStream.range(0, count)
                .map(index -> (31 * first + 7 * index) % vocabulary)
                .toArray();
    }
}
