package org.waggle.executor.score.reward.external;

import java.io.Serializable;
import org.waggle.common.data.Split;
import org.waggle.common.recipe.Passes;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.spi.Task;

/**
 * The progress of the current phase, as a TRL reward function receives it in {@code trainer_state}.
 *
 * @param globalStep optimizer updates of the phase's finished steps, which TRL calls steps
 * @param maxSteps optimizer updates of the whole phase
 * @param epoch passes over the training problems that the finished steps have made
 * @param numTrainEpochs passes of the whole phase, rounded up
 */
public record TrainerState(long globalStep, long maxSteps, double epoch, long numTrainEpochs) implements Serializable {
    /** The state outside a run. */
    public static final TrainerState NONE = new TrainerState(0, 1, 0, 1);

    /** Returns the state after a number of steps of a phase that trains on a task. */
    public static TrainerState after(int steps, PhaseRecipe phase, Task task) {
        Passes passes = Passes.of(phase, Math.max(1, task.size(Split.TRAIN)));
        long updates = phase.updates();
        return new TrainerState(
                Math.min((long) steps * phase.updatesPerStep(), updates), updates, passes.after(steps), (long)
                        Math.ceil(passes.after(phase.steps())));
    }
}
