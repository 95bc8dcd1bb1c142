package org.waggle.driver.train.plan;

import java.util.ArrayList;
import java.util.List;
import org.waggle.common.recipe.Passes;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.Recipe;

/**
 * All steps of a recipe, in order. They depend only on the recipe and its row counts, so a resumed run continues where
 * it stopped.
 */
public final class Schedule {
    private final List<Step> steps = new ArrayList<>();

    /** Builds a recipe's schedule without row counts, ignoring the boundaries of passes over the data. */
    public Schedule(Recipe recipe) {
        this(recipe, Lengths.NONE);
    }

    /** Builds a run's schedule. A phase that aligns its batches with passes over the data starts a new pass. */
    public Schedule(Recipe recipe, Lengths lengths) {
        long ofRecipe = 0;
        for (PhaseRecipe phase : lengths.resolve(recipe).phases()) {
            Passes passes = lengths.passes(phase);
            long problem = phase.hasOwnTask() ? 0 : ofRecipe;
            if (passes.rows() != Passes.ENDLESS && Lengths.followsPasses(phase)) {
                problem += Math.floorMod(-problem, passes.rows());
            }
            for (int inPhase = 1; inPhase <= phase.steps(); inPhase++) {
                Step step = new Step(steps.size() + 1, phase, inPhase, problem, passes);
                steps.add(step);
                problem = step.nextProblem();
            }
            ofRecipe = phase.hasOwnTask() ? ofRecipe : problem;
        }
    }

    /** Phases that haven't begun after a number of finished steps. */
    public List<PhaseRecipe> phasesAfter(int finished) {
        return after(finished).stream()
                .filter(step -> step.inPhase() == 1)
                .map(Step::phase)
                .toList();
    }

    /** Returns steps {@code finished + 1} through {@code last}, inclusive. */
    public List<Step> between(int finished, int last) {
        return List.copyOf(steps.subList(finished, last));
    }

    /** Returns all steps after the first {@code finished}. */
    public List<Step> after(int finished) {
        return between(finished, steps.size());
    }

    /** Returns the step with the given one-based number. */
    public Step at(int number) {
        return steps.get(number - 1);
    }

    /** Number of steps. */
    public int size() {
        return steps.size();
    }
}
