package org.waggle.driver.run;

import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.driver.run.input.RowCounts;
import org.waggle.driver.train.phase.PhaseTasks;
import org.waggle.driver.train.plan.Lengths;
import org.waggle.driver.train.plan.Schedule;

/**
 * Counts the rows of the next query that decides a phase's length. The run trains up to that phase, counts, and plans
 * again. The phase's first checkpoint stores the count; a run that resumes from an earlier one counts again.
 */
final class QueryCount {
    private final Recipe given;
    private final Lengths lengths;
    private final Optional<PhaseRecipe> next;
    private @Nullable Lengths counted;

    /** Prepares the count for one plan of a recipe whose steps are not resolved. */
    QueryCount(Recipe given, Lengths lengths) {
        this.given = given;
        this.lengths = lengths;
        this.next = given.phases().stream().filter(lengths::awaitsQuery).findFirst();
    }

    /** Returns the last step up to {@code last} that can be trained without the count. */
    int lastKnown(int last) {
        return Math.min(last, next.map(new Schedule(given, lengths)::before).orElse(last));
    }

    /** Runs the query, and returns the line about its phase's length. All earlier steps must be finished. */
    Optional<String> count(PhaseTasks tasks) {
        PhaseRecipe phase = next.orElseThrow();
        counted = lengths.withRows(phase, tasks.rows(phase));
        return RowCounts.line(phase, counted);
    }

    /** Returns the lengths to plan with next; empty if nothing was counted. */
    Optional<Lengths> counted() {
        return Optional.ofNullable(counted);
    }
}
