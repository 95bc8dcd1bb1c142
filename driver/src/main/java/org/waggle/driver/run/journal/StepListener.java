package org.waggle.driver.run.journal;

import java.util.Map;
import org.waggle.driver.train.plan.Schedule;
import org.waggle.driver.train.plan.Step;
import org.waggle.driver.train.script.ScriptChannel;

/** Observes and steers a run. It is called on the training thread, so the run waits for it. */
public interface StepListener {
    /** A listener that does nothing, so the recipe alone decides when to evaluate, save and stop. */
    StepListener NONE = paused -> {};

    /**
     * Called when training starts, with {@code finished} steps already ended. Called again for each further model, and
     * after a rollback.
     */
    default void start(Schedule schedule, int finished) {}

    /** Returns the script whose reward functions the run calls. */
    default ScriptChannel script() {
        return ScriptChannel.none();
    }

    /** Returns whether the run may finish with a {@link WorseResult}, since its caller wants only the scores. */
    default boolean acceptsWorseResult() {
        return false;
    }

    /**
     * Called after a step has made its updates. The run then does any evaluation or checkpoint that is still due. If it
     * fails before that is done, the resumed run calls this again for the same step.
     */
    void after(Paused paused);

    /** A run between two steps; valid only during {@link #after}. */
    interface Paused {
        /** Returns the step that has just trained. */
        Step step();

        /** Returns the step's metrics so far, named as in {@code metrics.jsonl}. */
        Map<String, Double> numbers();

        /**
         * Evaluates the policy, at most once per step, and adds the results to the metrics. If called after
         * {@link #save}, the results are not written to {@code metrics.jsonl}.
         */
        void evaluate();

        /** Writes the step's metrics and checkpoint, once. */
        void save();

        /** Ends the run successfully with a checkpoint of this step. Resuming it trains the remaining steps. */
        void finish();

        /** Ends a trial after this step without a checkpoint, because its model will not be used. */
        void abandon();

        /**
         * If the run is being stopped and the step is not saved yet, stops it now, by throwing. The resumed run then
         * begins by showing this step to its listener.
         */
        void leaveIfStopped();
    }
}
