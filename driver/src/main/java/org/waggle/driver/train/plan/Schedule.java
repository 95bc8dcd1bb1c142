package org.waggle.driver.train.plan;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.waggle.common.recipe.Passes;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.Recipe;

/**
 * All steps of a recipe, in order. They depend only on the recipe and its row counts, so a resumed run continues where
 * it stopped. Each is computed on demand, because a phase that is meant to stop early may have billions.
 */
public final class Schedule {
    private final List<Span> spans = new ArrayList<>();
    private final int size;

    /** The steps of a phase, which follow {@code before} steps of earlier phases. */
    private record Span(PhaseRecipe phase, long before, long firstProblem, Passes passes) {
        Step at(int number) {
            int inPhase = (int) (number - before);
            return new Step(number, phase, inPhase, firstProblem + passes.offset(inPhase - 1), passes);
        }
    }

    /** Builds a recipe's schedule without row counts, ignoring the boundaries of passes over the data. */
    public Schedule(Recipe recipe) {
        this(recipe, Lengths.NONE);
    }

    /** Builds a run's schedule. A phase that aligns its batches with passes over the data starts a new pass. */
    public Schedule(Recipe recipe, Lengths lengths) {
        Recipe resolved = lengths.resolve(recipe);
        long before = 0;
        long ofRecipe = 0;
        for (PhaseRecipe phase : resolved.phases()) {
            Passes passes = lengths.passes(phase);
            long problem = phase.hasOwnTask() ? 0 : ofRecipe;
            if (passes.rows() != Passes.ENDLESS && Lengths.followsPasses(phase)) {
                problem += Math.floorMod(-problem, passes.rows());
            }
            int steps = Math.max(0, phase.steps());
            if (steps > 0) {
                spans.add(new Span(phase, before, problem, passes));
            }
            before += steps;
            ofRecipe = phase.hasOwnTask() ? ofRecipe : problem + passes.offset(steps);
        }
        size = Recipe.limitedSteps(before);
    }

    /** Phases that haven't begun after a number of finished steps. */
    public List<PhaseRecipe> phasesAfter(int finished) {
        return spans.stream()
                .filter(span -> span.before() >= finished)
                .map(Span::phase)
                .toList();
    }

    /** Returns the number of steps before a phase, which must have steps. */
    public int before(PhaseRecipe phase) {
        return spans.stream()
                .filter(span -> span.phase().name().equals(phase.name()))
                .mapToInt(span -> Recipe.limitedSteps(span.before()))
                .findFirst()
                .orElseThrow();
    }

    /** Returns a view of steps {@code finished + 1} through {@code last}, inclusive. */
    public List<Step> between(int finished, int last) {
        Objects.checkFromToIndex(finished, last, size);
        return new AbstractList<>() {
            @Override
            public Step get(int index) {
                return at(finished + 1 + Objects.checkIndex(index, size()));
            }

            @Override
            public int size() {
                return last - finished;
            }
        };
    }

    /** Returns the step with the given one-based number. */
    public Step at(int number) {
        Objects.checkIndex(number - 1, size);
        return spans.stream()
                .filter(span -> number <= span.before() + span.phase().steps())
                .findFirst()
                .orElseThrow()
                .at(number);
    }

    /** Number of steps. */
    public int size() {
        return size;
    }
}
