package org.waggle.driver.run.arms;

import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.driver.run.journal.StepListener;
import org.waggle.driver.train.plan.Step;
import org.waggle.driver.train.script.ScriptChannel;

/**
 * Evaluates and pauses a trial at the end of a round. The trial keeps the schedule of the whole phase, so the one that
 * goes on reaches the weights of an untuned run with its settings.
 *
 * @param phase the name of the tuned phase
 * @param later the names of the phases after it, which a trial that stops early would otherwise train
 * @param round counted from 0
 * @param share the part of the tuned phase after which the round ends
 * @param isBehind tells from a step's number and metrics that the trial will be dropped, and so needs no checkpoint
 */
record TrialPause(
        String phase,
        List<String> later,
        int round,
        double share,
        BiPredicate<Integer, Map<String, Double>> isBehind,
        ScriptChannel script)
        implements StepListener {
    /**
     * Returns the step of a phase that ends the round, counted from 1. In a short phase, each round adds a step while
     * any is left.
     */
    int lastStep(PhaseRecipe resolved) {
        return (int) Math.max(Math.min(round + 1, resolved.steps()), Math.round(share * resolved.steps()));
    }

    @Override
    public void after(Paused paused) {
        Step step = paused.step();
        if (step.phase().name().equals(phase) && step.inPhase() >= lastStep(step.phase())) {
            paused.evaluate();
            if (isBehind.test(step.number(), paused.numbers())) {
                paused.abandon();
            } else {
                paused.finish();
            }
        } else if (later.contains(step.phase().name())) {
            paused.finish();
        }
    }
}
