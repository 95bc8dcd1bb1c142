package org.waggle.driver.plan;

import java.util.ArrayList;
import java.util.List;
import org.waggle.common.recipe.Passes;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.Recipe;

/**
 * All steps of a recipe in order; a function of the recipe and its row counts, so that a resumed run goes on where it
 * was.
 */
public final class Schedule {
    private final List<Step> steps = new ArrayList<>();

    /** The steps of a recipe, without regard to the ends of passes. */
    public Schedule(Recipe recipe) {
        this(recipe, Lengths.NONE);
    }

    /** The steps of a run. A phase whose batches follow its passes starts a new one. */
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

    /** The steps that follow a number of finished ones, up to a last one. */
    public List<Step> between(int finished, int last) {
        return List.copyOf(steps.subList(finished, last));
    }

    /** The steps that follow a number of finished ones. */
    public List<Step> after(int finished) {
        return between(finished, steps.size());
    }

    /** The step with a number, from 1. */
    public Step at(int number) {
        return steps.get(number - 1);
    }

    /** Number of steps. */
    public int size() {
        return steps.size();
    }
}
