package org.waggle.driver.stage;

import java.util.List;
import java.util.OptionalInt;
import org.waggle.common.data.Precision;
import org.waggle.common.recipe.EngineRecipe;
import org.waggle.driver.spark.TaskGpus;
import org.waggle.executor.engine.runtime.Libtorch;

/** Checks whether the CPU supports the recipe's precision. */
public final class PrecisionStage {
    private PrecisionStage() {}

    /** Returns a warning if this JVM cannot compute in the recipe's precision, or else an empty string. */
    public static String here(EngineRecipe engine) {
        return message(engine, OptionalInt.empty());
    }

    /** Runs the check of {@link #here} on an executor. It always passes if the task has a GPU. */
    public static String onExecutor(RunContext context) {
        EngineRecipe engine = context.engine();
        if (engine.precision() == Precision.FLOAT32) {
            return "";
        }
        context.describe("precision self-test");
        return context.spark()
                .parallelize(List.of(0), 1)
                .map(any -> message(engine, TaskGpus.ofTask()))
                .first();
    }

    private static String message(EngineRecipe engine, OptionalInt gpu) {
        return engine.precision() == Precision.FLOAT32
                        || gpu.isPresent()
                        || Libtorch.loaded().bfloat16()
                ? ""
                : "this CPU (or its libtorch) does not support bfloat16 arithmetic: falling back to"
                        + " float32 with weights rounded to bfloat16, at 4 bytes each (engine.precision:"
                        + " float32 is as fast here)";
    }
}
