package org.waggle.driver.run.memory.estimate;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;
import org.waggle.common.recipe.EngineRecipe;
import org.waggle.common.recipe.StateReplicas;
import org.waggle.driver.run.memory.estimate.MemoryPart.Owner;
import org.waggle.driver.run.memory.estimate.MemoryPart.When;

/**
 * The totals of a run's memory estimate, in bytes. They exclude the baseline use of Spark, the JVM and libtorch.
 *
 * @param stages the memory held at different times, such as during generation and during training, and on each GPU of a
 *     lane
 * @param gpus the GPUs of a process
 */
public record MemoryNeed(List<Stage> stages, EngineRecipe engine, ProcessGpus gpus) {
    /** The versions of the training state that are held during an update: the old and the new. */
    public static final int VERSIONS = 2;

    MemoryNeed(List<Stage> stages, EngineRecipe engine) {
        this(stages, engine, ProcessGpus.ONE);
    }

    /**
     * The memory parts that each model holds during generation or training. All models are open at once, but a lane
     * runs one model at a time.
     */
    record Stage(When work, List<List<MemoryPart>> models) {
        static Stream<Stage> of(List<List<MemoryPart>> models) {
            return Stream.of(When.GENERATION, When.GRADIENT).map(work -> new Stage(work, models));
        }

        private DoubleStream gradientBytes() {
            return models.stream()
                    .flatMap(List::stream)
                    .filter(part -> part.isHeldDuring(work) && part.what().equals(MemoryPlan.REDUCED_GRADIENT))
                    .mapToDouble(MemoryPart::bytes);
        }

        private double bytes(Owner owner, Predicate<MemoryPart> place) {
            Set<String> shared = new HashSet<>();
            double total = 0;
            for (List<MemoryPart> model : models) {
                double own = 0;
                for (MemoryPart part : model) {
                    if (part.owner() == owner
                            && part.isHeldDuring(work)
                            && place.test(part)
                            && (part.base().isEmpty() || shared.add(part.base() + part.what()))) {
                        own += part.bytes();
                    }
                }
                total = owner == Owner.RUN || owner == Owner.PROCESS ? total + own : Math.max(total, own);
            }
            return total;
        }
    }

    /**
     * Returns the heap bytes of the state per executor, given the number of executors. A single process updates the
     * state in place.
     */
    public double heapBytes(int executors) {
        double heap = peak(stage -> stage.bytes(Owner.RUN, any -> true));
        return executors == 1 ? heap : VERSIONS * StateReplicas.max(engine.stateReplicas()) * heap / executors;
    }

    /** Returns the float32 size of the largest gradient that is reduced on the host. */
    public double largestGradientBytes() {
        return peak(stage -> stage.gradientBytes().max().orElse(0));
    }

    /** Returns the most models whose gradients are reduced at once; at least 1. */
    public int nodes() {
        return Math.max(1, (int) peak(stage -> (double) stage.gradientBytes().count()));
    }

    /** Returns the peak off-heap host memory of a process that runs {@code lanes} lanes at once on each device. */
    public double offHeapBytes(int lanes) {
        return peak(stage -> bytes(
                stage,
                Math.min((long) lanes * gpus.lanes(engine), engine.lanes()),
                Math.min((long) lanes * gpus.count(), engine.rolloutLanes()),
                part -> !part.onGpu()));
    }

    /** Returns what the run needs while gradients are computed. */
    public MemoryNeed ofGradients() {
        return new MemoryNeed(
                stages.stream().filter(stage -> stage.work() == When.GRADIENT).toList(), engine, gpus);
    }

    /** Returns the peak memory of a GPU that {@code lanes} lanes share. */
    public double gpuBytes(int lanes) {
        return peak(stage -> onOneGpu(stage, lanes));
    }

    /** Returns the bytes of the weights on a GPU, which do not depend on the sequence length. */
    public double gpuWeightBytes() {
        return gpuBytes(0);
    }

    /** Returns the bytes that a GPU holds however short the sequences are: weights, and one lane's gradients. */
    public double gpuFixedBytes() {
        return peak(stage -> onOneGpu(stage, 0)
                + stage.bytes(Owner.LANE, part -> part.onGpu() && part.what().equals(MemoryPlan.GRADIENTS)));
    }

    /** Returns the peak memory of a GPU that {@code lanes} lanes share, outside the computation of gradients. */
    public double gpuGenerationBytes(int lanes) {
        return peak(stage -> stage.work() == When.GENERATION ? onOneGpu(stage, lanes) : 0);
    }

    /**
     * Returns the bytes above {@code limit}, summed over stages such as generation and training. Unlike the peak, this
     * sum falls whenever any oversized stage shrinks.
     */
    public double excess(ToDoubleFunction<MemoryNeed> bytes, double limit) {
        return stages.stream()
                .mapToDouble(stage ->
                        Math.max(0, bytes.applyAsDouble(new MemoryNeed(List.of(stage), engine, gpus)) - limit))
                .sum();
    }

    private double peak(ToDoubleFunction<Stage> bytes) {
        return stages.stream().mapToDouble(bytes).max().orElse(0);
    }

    private double onOneGpu(Stage stage, int lanes) {
        return bytes(
                stage,
                Math.min(lanes, gpus.mostLanesOnOne(engine)),
                Math.min(lanes, gpus.mostOnOne(engine.rolloutLanes())),
                MemoryPart::onGpu);
    }

    private static double bytes(Stage stage, long lanes, long rolloutLanes, Predicate<MemoryPart> place) {
        return stage.bytes(Owner.PROCESS, place)
                + lanes * stage.bytes(Owner.LANE, place)
                + rolloutLanes * stage.bytes(Owner.ROLLOUT_LANE, place);
    }
}
