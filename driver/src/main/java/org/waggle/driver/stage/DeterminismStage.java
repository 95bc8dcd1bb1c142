package org.waggle.driver.stage;

import java.util.List;
import java.util.OptionalInt;
import org.waggle.driver.spark.TaskGpus;

/** Finds out whether a retried or resumed step can give other weights. */
public final class DeterminismStage {
    private DeterminismStage() {}

    /** Returns a warning for a diffusion model on a GPU; else an empty string. */
    public static String onExecutor(RunContext context) {
        if (context.specs().get(0).media().isEmpty()) {
            return "";
        }
        context.describe("find the device");
        return context.spark()
                .parallelize(List.of(0), 1)
                .map(any -> ofDiffusion(TaskGpus.ofTask()))
                .first();
    }

    /** libtorch's switch for deterministic kernels is process-wide, and neither DJL nor TorchScript exposes it. */
    static String ofDiffusion(OptionalInt gpu) {
        return gpu.isEmpty()
                ? ""
                : "diffusion training on a GPU is not bitwise reproducible: the gradients of attention, convolutions and resizing are summed in a varying order, so a repeated, retried or resumed step can give slightly different weights";
    }
}
