package org.waggle.driver.train.stage.device;

import java.util.Locale;
import java.util.OptionalInt;
import org.waggle.common.recipe.EngineRecipe;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.model.policy.Modality;

/**
 * Tests whether sampling is batch-invariant, meaning that a sequence's log-probabilities do not depend on its batch.
 * The test decodes a few tokens with a shallow model, and takes a fraction of a second. That model has the trained
 * model's width, up to a cap. {@link CpuStage} runs it on an executor; on GPUs, sampling is never batch-invariant.
 */
public final class BatchInvarianceStage {
    private BatchInvarianceStage() {}

    /** Returns a warning if sampling is not batch-invariant on this machine, or else an empty string. */
    public static String here(Modality model, EngineRecipe engine) {
        return message(tried(model, engine), engine);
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
