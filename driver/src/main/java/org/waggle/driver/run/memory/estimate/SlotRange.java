package org.waggle.driver.run.memory.estimate;

import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.spi.Sampler;
import org.waggle.driver.train.phase.Reinforcement;
import org.waggle.executor.model.policy.SlotPlanner;
import org.waggle.executor.rollout.sampler.PlainSampler;

/**
 * The useful range of {@code engine.slots}, the generation batch size. The minimum fits the recipe's widest decoding
 * search. The maximum fits all sequences that one lane samples.
 */
public record SlotRange(int min, int max) {

    /** Returns a run's range, capped at its current {@code engine.slots}. */
    public static SlotRange of(RunMemory run) {
        Recipe recipe = run.recipe();
        List<Sampler> samplers = samplers(recipe);
        int widest = samplers.stream().mapToInt(Sampler::slotsNeeded).max().orElse(1);
        // A search uses several slots per completion.
        long completions = samplers.stream().allMatch(PlainSampler.class::isInstance) ? sequencesPerLane(recipe) : 0;
        long sequences = run.trained()
                .mapToLong(model -> MemoryRules.of(model).usableSlots(completions))
                .max()
                .orElse(completions);
        int limit = run.engine().slots();
        return new SlotRange(padded(widest, limit), sequences == 0 ? limit : padded(sequences, limit));
    }

    /** Returns the samplers of a recipe's phases and evaluators. */
    static List<Sampler> samplers(Recipe recipe) {
        return Stream.concat(
                        recipe.phases().stream()
                                .filter(Reinforcement.class::isInstance)
                                .map(phase -> ((Reinforcement) phase).sampler()),
                        recipe.evaluators().values().stream().flatMap(evaluator -> evaluator.search().stream()))
                .toList();
    }

    /**
     * Returns the most sequences that a lane samples in a step or evaluation. Lanes get whole groups. An adaptive
     * allocator's group size is unknown, so it counts as unlimited.
     */
    private static long sequencesPerLane(Recipe recipe) {
        int lanes = recipe.engine().rolloutLanes();
        LongStream trained = recipe.phases().stream()
                .filter(phase -> phase.sampling().isPresent())
                .mapToLong(phase -> phase.completionsPerStep() == 0
                        ? Integer.MAX_VALUE
                        : ceilDiv(phase.problemsPerStep(), lanes)
                                * ceilDiv(phase.completionsPerStep(), phase.problemsPerStep()));
        LongStream evaluated = recipe.evaluators().values().stream()
                .mapToLong(evaluator -> ceilDiv(evaluator.problems(), lanes) * evaluator.samples());
        return LongStream.concat(trained, evaluated).max().orElse(0);
    }

    private static int padded(long slots, int limit) {
        return (int) Math.min(limit, SlotPlanner.STEP * ceilDiv(slots, SlotPlanner.STEP));
    }

    private static long ceilDiv(long dividend, long divisor) {
        return (dividend + divisor - 1) / divisor;
    }
}
