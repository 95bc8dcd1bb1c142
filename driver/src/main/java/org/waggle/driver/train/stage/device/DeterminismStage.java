package org.waggle.driver.train.stage.device;

import java.util.List;
import org.waggle.driver.spark.TaskGpus;
import org.waggle.driver.train.context.RunContext;

/** Checks whether training is nondeterministic, so that a retried or resumed step could produce different weights. */
public final class DeterminismStage {
    private DeterminismStage() {}

    /** Returns the model's warnings about nondeterminism on GPUs if Spark tasks have a GPU, or else an empty string. */
    public static String onExecutor(RunContext context) {
        String warnings = String.join("; ", context.specs().get(0).modality().gpuWarnings());
        if (warnings.isEmpty()) {
            return "";
        }
        context.describe("find the device");
        return context.spark()
                .parallelize(List.of(0), 1)
                .map(any -> TaskGpus.ofTask().isPresent() ? warnings : "")
                .first();
    }
}
