package org.waggle.driver.run.resolve;

import org.waggle.common.failure.OneLine;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.driver.dataset.source.TableSchemaInference;
import org.waggle.driver.train.replay.RecordedSamples;
import org.waggle.driver.train.store.RolloutTable;
import org.waggle.executor.prompt.task.Query;

/** Validates the queries of replay phases before any rollout exists. */
final class ReplayQueries {
    private ReplayQueries() {}

    /**
     * Checks that the query of each replay phase can supply recorded completions.
     *
     * @throws RunException if one cannot; the message quotes the query
     */
    static void requireRecorded(Recipe recipe, RunResolutionContext context) {
        for (PhaseRecipe phase : recipe.phases()) {
            if (phase.replays() && phase.task() instanceof Query query) {
                String shown = OneLine.of(query.sql());
                String error = context.withTables(session -> RecordedSamples.findError(
                        TableSchemaInference.rows(session, shown, Query.over(RolloutTable.noRows(), query.sql()))));
                if (!error.isEmpty()) {
                    throw RunException.input("%s, phases.%s.task: %s", error, phase.name(), shown);
                }
            }
        }
    }
}
