package org.waggle.driver.train.phase;

import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.data.Records;
import org.waggle.common.data.Split;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.OneLine;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.Task;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.Log;
import org.waggle.driver.dataset.Datasets;
import org.waggle.driver.dataset.source.TableSchemaInference;
import org.waggle.driver.dataset.validation.RequiredColumns;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.train.context.RunContext;
import org.waggle.driver.train.plan.Lengths;
import org.waggle.driver.train.replay.RecordedSamples;
import org.waggle.driver.train.replay.RecordedTask;
import org.waggle.driver.train.store.RolloutTable;
import org.waggle.driver.train.store.RunImages;
import org.waggle.executor.prompt.task.DerivedTask;
import org.waggle.executor.prompt.task.Query;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.prompt.task.Table;

/**
 * Opens phase-specific tasks. Their rows are snapshotted into the run folder by the time the phase starts, so that a
 * resumed phase sees the same data.
 *
 * @param whole the run's recipe, of which the context may have only a part
 * @param bindRewards binds a recipe's rewards to the reward models and judges that this run has trained
 * @param log receives a summary of the kept and dropped rows
 */
public record PhaseTasks(
        RunContext context, Recipe whole, RunFolder folder, UnaryOperator<Recipe> bindRewards, Log log) {
    /**
     * Deletes the snapshots of phases that will start from scratch, unless their row counts were used to plan the
     * steps.
     */
    public void deleteStaleSnapshots(List<PhaseRecipe> notBegun, Lengths lengths) {
        notBegun.stream()
                .filter(phase -> phase.hasOwnTask() && !lengths.rows().containsKey(phase.name()))
                .forEach(phase -> storage().delete(folder.dataOfPhase(phase.name())));
    }

    /** Returns a phase's context, in which its own task and rewards, if any, replace the recipe's. */
    public RunContext of(PhaseRecipe phase) {
        RunContext judged = phase.rewards().isEmpty()
                ? context
                : context.with(bindRewards.apply(context.recipe().withRewards(rewards(phase))));
        if (!phase.hasOwnTask()) {
            return judged.with(Datasets.forPhase(judged.recipe(), phase));
        }
        Task task = opened(phase, log);
        PhaseExamples.show(context, phase, task, log);
        return judged.with(Datasets.forPhase(task, phase));
    }

    /** Returns the number of training rows of a phase that has its own task. They are reported when it begins. */
    public long rows(PhaseRecipe phase) {
        return Datasets.forPhase(opened(phase, log.progressOnly()), phase).size(Split.TRAIN);
    }

    /** Returns a phase's rewards from the context's recipe, the only copy in which they are bound to their tables. */
    private Map<String, Reward> rewards(PhaseRecipe phase) {
        return context.recipe().phases().stream()
                .filter(each -> each.name().equals(phase.name()))
                .findFirst()
                .orElse(phase)
                .rewards();
    }

    private Task opened(PhaseRecipe phase, Log ofRows) {
        if (!(DerivedTask.source(phase.task()) instanceof Query query)) {
            return opened(phase, phase.task(), ofRows);
        }
        String rollouts = new RolloutTable(storage(), folder.rollouts()).queryAsStored();
        try {
            return phase.replays()
                    ? recorded(phase, Query.over(rollouts, query.sql()))
                    : opened(
                            phase,
                            DerivedTask.withSource(
                                    phase.task(),
                                    withImages(withChat(phase, query, rollouts).over(rollouts))),
                            ofRows);
        } catch (RunException e) {
            throw new RunException(
                    e.kind(),
                    "%s, phases.%s.task: %s".formatted(e.getMessage(), phase.name(), OneLine.of(query.sql())),
                    e);
        }
    }

    /**
     * Returns the query with its {@code chat} column in use, if it selects one, even if {@code columns} does not list
     * it.
     */
    private Query withChat(PhaseRecipe phase, Query query, String rollouts) {
        if (!query.columns().containsKey(RowTask.PROMPT)
                || query.columns().containsKey(RowTask.CHAT)
                || Datasets.areAt(storage(), folder.dataOfPhase(phase.name()))) {
            return query;
        }
        return List.of(rows(Query.over(rollouts, query.sql())).columns()).contains(RowTask.CHAT)
                ? query.withChat()
                : query;
    }

    /** Only the result names the run's folder, because a query may draw rows by a hash of their conversations. */
    private Table withImages(Table table) {
        RunImages images = new RunImages(storage(), folder.root());
        return Records.with(
                table,
                "sql",
                images.locatedIn(table.sql(), () -> rows(table.sql()).schema()));
    }

    private Storage storage() {
        return HadoopSettings.storage(context.spark());
    }

    private static Dataset<Row> rows(String sql) {
        return TableSchemaInference.rows(SparkSession.builder().getOrCreate(), "of the query", sql);
    }

    private Task recorded(PhaseRecipe phase, String sql) {
        RecordedSamples samples = RecordedSamples.of(
                rows(sql), folder.dataOfPhase(phase.name()), context.specs().get(0));
        log.accept("data: recorded completions of %,d problems".formatted(samples.groups()));
        return new RecordedTask(samples);
    }

    private Task opened(PhaseRecipe phase, Task task, Log ofRows) {
        return validated(
                context.recipe(),
                phase,
                Datasets.opened(
                        context.spark(),
                        task,
                        context.specs().get(0),
                        RequiredColumns.of(whole, context.recipe(), phase).storedIn(folder::dataOfPhase),
                        folder.dataOfPhase(phase.name()),
                        ofRows));
    }

    /** Returns a phase's opened task, or throws a {@link RunException} if the phase cannot train on it. */
    public static Task validated(Recipe recipe, PhaseRecipe phase, Task opened) {
        List<String> contradictions = phase.contradictions(recipe.of(phase).withTask(opened));
        if (!contradictions.isEmpty()) {
            throw new RunException(FailureKind.INPUT, String.join("\n", contradictions));
        }
        return opened;
    }
}
