package org.waggle.driver.train.stage.device;

import java.util.List;
import java.util.stream.Stream;
import org.waggle.common.data.Precision;
import org.waggle.common.recipe.EngineRecipe;
import org.waggle.common.warning.Log;
import org.waggle.driver.spark.TaskGpus;
import org.waggle.driver.spark.Transfers;
import org.waggle.driver.train.context.RunContext;
import org.waggle.executor.engine.runtime.CpuKernels;
import org.waggle.executor.engine.runtime.Libtorch;
import org.waggle.executor.model.policy.Modality;

/** Notes what a CPU lacks for a run: bfloat16 instructions, the CPU kernels or batch-invariant sampling. */
public final class CpuStage {
    private CpuStage() {}

    /** Whether a run's executors generate, so that batch invariance is worth testing. */
    public enum Sampling {
        TESTED,
        SKIPPED
    }

    /** Reports the notes of one executor, in one job. There are none if its task has a GPU. */
    public static void report(RunContext context, Sampling sampling, Log log) {
        context.describe("CPU self-test");
        Modality model = context.specs().get(0).modality();
        EngineRecipe engine = context.engine();
        Transfers.collect(Transfers.indices(context.spark(), 1)
                        .flatMap(any -> TaskGpus.ofTask().isPresent()
                                ? List.<String>of().iterator()
                                : notes(model, engine, sampling).iterator()))
                .forEach(log::note);
    }

    private static Stream<String> notes(Modality model, EngineRecipe engine, Sampling sampling) {
        return Stream.of(
                precision(engine),
                kernels(model),
                sampling == Sampling.TESTED ? BatchInvarianceStage.here(model, engine) : "");
    }

    /** Returns a note if this JVM cannot compute in the recipe's precision, or else an empty string. */
    public static String precision(EngineRecipe engine) {
        return engine.precision() == Precision.FLOAT32 || Libtorch.loaded().bfloat16()
                ? ""
                : "this CPU (or its libtorch) does not support bfloat16 arithmetic: falling back to float32 with weights rounded to bfloat16";
    }

    /** Returns a note if this JVM lacks the CPU kernels and the model would use them, or else an empty string. */
    public static String kernels(Modality model) {
        return model.select(text -> note(Libtorch.loaded().kernels()), media -> "");
    }

    static String note(CpuKernels kernels) {
        return kernels.isLoaded()
                ? ""
                : "the CPU kernels are not in use, so computing takes more time and memory (%s)"
                        .formatted(kernels.reason());
    }
}
