package org.waggle.driver.run.memory;

import java.util.stream.Stream;
import org.waggle.common.recipe.EngineRecipe;
import org.waggle.common.recipe.GradientCheckpointing;
import org.waggle.driver.run.memory.estimate.Device;
import org.waggle.driver.run.memory.estimate.MemoryNeed;
import org.waggle.driver.run.memory.estimate.RunMemory;
import org.waggle.executor.engine.ActivationReuse.Extent;

/**
 * Chooses the fastest settings that fit a CPU executor's memory. Like {@link GpuFit}, it ignores what happens to be
 * free.
 *
 * @param cpu how the executor computes
 * @param bytes the off-heap memory that the executor has for tensors
 * @param lanes the most lanes that it runs at once
 */
record CpuFit(Device cpu, double bytes, int lanes) {
    /** The rest is for what the plan omits: fragmentation, a heap that grows, Python workers and other programs. */
    private static final double USABLE = 0.75;

    /** Reuse saves a fifth of a step at best, which is not worth a multiple of the memory. */
    private static final double MOST_GROWTH = 1.5;

    /** Turns {@code gradient-checkpointing: auto} off if there is room to keep all activations. */
    RunMemory checkpointed(RunMemory run) {
        EngineRecipe engine = run.engine();
        if (engine.gradientCheckpointing() != GradientCheckpointing.AUTO
                || engine.offload().movesActivations()) {
            return run;
        }
        return keeping(run.withLongestItem()).need(cpu).ofGradients().offHeapBytes(lanes) <= USABLE * bytes
                ? keeping(run)
                : run;
    }

    /**
     * Keeps the most of the rollouts' activations that fits.
     *
     * @param asked the recipe's own setting: true asks for the least memory, and false for no recomputation
     */
    RunMemory reusing(RunMemory run, GradientCheckpointing asked) {
        Stream<Extent> allowed = switch (asked) {
            case AUTO -> Stream.of(Extent.ALL, Extent.LAYER_INPUTS);
            case FALSE -> Stream.of(Extent.ALL);
            case TRUE -> Stream.empty();
        };
        return allowed.map(run::reusing)
                .filter(reusing -> reusing.need(cpu).offHeapBytes(lanes) <= USABLE * bytes)
                .filter(reusing -> total(reusing) <= MOST_GROWTH * total(run))
                .findFirst()
                .orElse(run);
    }

    private double total(RunMemory run) {
        MemoryNeed need = run.need(cpu);
        return HostRoom.PROCESS_BYTES + need.heapBytes(1) + need.offHeapBytes(lanes);
    }

    private static RunMemory keeping(RunMemory run) {
        return run.withEngine("gradient-checkpointing", GradientCheckpointing.FALSE);
    }
}
