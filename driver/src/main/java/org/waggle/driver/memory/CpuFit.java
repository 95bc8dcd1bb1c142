package org.waggle.driver.memory;

import org.waggle.common.recipe.EngineRecipe;
import org.waggle.common.recipe.GradientCheckpointing;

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

    /** Turns {@code gradient-checkpointing: auto} off if there is room to keep all activations. */
    RunMemory checkpointed(RunMemory run) {
        EngineRecipe engine = run.engine();
        if (engine.gradientCheckpointing() != GradientCheckpointing.AUTO
                || engine.offload().movesActivations()) {
            return run;
        }
        // An item that exceeds the limit gets a micro-batch of its own.
        RunMemory largest =
                run.withEngine("micro-batch-tokens", Math.max(engine.microBatchTokens(), run.longestItem()));
        return keeping(largest).need(cpu).offHeapGradientBytes(lanes) <= USABLE * bytes ? keeping(run) : run;
    }

    private static RunMemory keeping(RunMemory run) {
        return run.withEngine("gradient-checkpointing", GradientCheckpointing.FALSE);
    }
}
