package org.waggle.driver.run;

import java.util.Map;
import org.waggle.driver.plan.Schedule;
import org.waggle.driver.plan.Step;

/** Observes and steers a run. It is called on the training thread, so the run waits for it. */
public interface StepListener {
    /** Leaves every decision to the recipe. */
    StepListener NONE = paused -> {};

    /** Training starts after this many finished steps. Called again for each further model, and after a rollback. */
    default void start(Schedule schedule, int finished) {}

    /** A step has made its updates. Afterwards, the run evaluates and saves whatever is still due. */
    void after(Paused paused);

    /** A run between two steps; valid only during {@link #after}. */
    interface Paused {
        /** Returns the step that has just trained. */
        Step step();

        /** Returns its metrics so far, named as in {@code metrics.jsonl}. */
        Map<String, Double> numbers();

        /** Adds the evaluation to the metrics, once. After {@link #save}, it is too late for {@code metrics.jsonl}. */
        void evaluate();

        /** Writes the step's metrics and checkpoint, once. */
        void save();

        /** Ends the run successfully with a checkpoint of this step. Resuming it trains the remaining steps. */
        void finish();
    }
}
