package org.waggle.driver.run.input;

import java.util.ArrayList;
import java.util.List;
import org.apache.spark.api.java.JavaSparkContext;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.spi.Task;
import org.waggle.common.warning.Log;
import org.waggle.common.warning.Warning;
import org.waggle.driver.dataset.Datasets;
import org.waggle.driver.dataset.snapshot.SnapshotManifest;
import org.waggle.driver.dataset.validation.RequiredColumns;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.executor.model.Models;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.prompt.task.DerivedTask;
import org.waggle.executor.prompt.task.Query;

/**
 * Reads the data that phases have of their own into the run's folder, ahead of those phases.
 *
 * @param log receives only the progress of a long snapshot
 */
public record PhaseData(JavaSparkContext spark, RunFolder folder, Log log) {
    /** Reads the data of all phases, so that their errors come before step 1, and returns their warnings. */
    public List<Warning> warnings(Recipe recipe) {
        List<Warning> warnings = new ArrayList<>();
        for (Recipe part : recipe.parts()) {
            for (PhaseRecipe phase : part.phases()) {
                if (phase.hasOwnTask() && !isQuery(phase)) {
                    opened(recipe, part, phase);
                    SnapshotManifest.read(HadoopSettings.storage(spark), folder.dataOfPhase(phase.name()))
                            .ifPresent(manifest -> warnings.addAll(manifest.warnings()));
                }
            }
        }
        return warnings;
    }

    /** Returns whether a phase trains on the run's rollouts, which do not exist yet. */
    static boolean isQuery(PhaseRecipe phase) {
        return DerivedTask.source(phase.task()) instanceof Query;
    }

    /** Returns a phase's own task, which must be no query, with its rows. */
    Task opened(Recipe whole, Recipe part, PhaseRecipe phase) {
        Log progress = log.progressOnly();
        ModelSpec model =
                Models.ofRun(part, HadoopSettings.storage(spark), folder).get(0).spec();
        // The phase must not train on what the recipe's own task holds out.
        Recipe bound = RunData.opened(spark, part, folder, progress);
        return Datasets.opened(
                spark,
                phase.task(),
                model,
                RequiredColumns.of(whole, bound, phase).storedIn(folder::dataOfPhase),
                folder.dataOfPhase(phase.name()),
                progress);
    }
}
