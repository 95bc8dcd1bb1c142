package org.waggle.driver.stage;

import java.util.List;
import java.util.Locale;
import java.util.OptionalInt;
import org.waggle.common.recipe.EngineRecipe;
import org.waggle.driver.spark.TaskGpus;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.policy.Modality;

/**
 * Tests whether sampling is batch-invariant, meaning that a sequence's log-probabilities do not depend on its batch.
 * The test decodes a few tokens with a shallow model, and takes a fraction of a second. That model has the trained
 * model's width, up to a cap.
 */
public final class BatchInvarianceStage {
    private BatchInvarianceStage() {}

    /** Returns a warning if sampling is not batch-invariant on this machine, or else an empty string. */
    public static String here(Modality model, EngineRecipe engine) {
        return message(tried(model, engine), engine);
    }

    /**
     * As {@link #here}, on an executor. Skipped on GPUs, where sampling is never batch-invariant (docs/deploy/gpu.md).
     */
    public static String onExecutor(RunContext context) {
        context.describe("sampling self-test");
        Modality model = context.specs().get(0).modality();
        EngineRecipe engine = context.engine();
        int first = context.spark()
                .parallelize(List.of(0), 1)
                .map(any -> TaskGpus.ofTask().isPresent() ? 0 : tried(model, engine))
                .first();
        return message(first, engine);
    }

    /**
     * Returns the smallest tested batch size that changes a sequence's log-probabilities, or 0 if none does or the
     * model generates no text.
     */
    private static int tried(Modality model, EngineRecipe engine) {
        return model.firstBatchDifference(ComputeSettings.of(engine, OptionalInt.empty()));
    }

    static String message(int first, EngineRecipe engine) {
        return first == 0
                ? ""
                : "%s sampling is not batch-invariant on this hardware (observed with %d sequences): the run is reproducible, but changing lanes or slots changes the samples"
                        .formatted(engine.precision().name().toLowerCase(Locale.ROOT), first);
    }
}
