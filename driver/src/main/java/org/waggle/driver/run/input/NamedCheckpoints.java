package org.waggle.driver.run.input;

import org.apache.hadoop.fs.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.waggle.common.checkpoint.CheckpointStore;
import org.waggle.common.checkpoint.Lease;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.checkpoint.SeriesFolder;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.AdapterRecipe;
import org.waggle.common.recipe.ModelRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.spi.Resource;
import org.waggle.common.spi.Resources;
import org.waggle.common.spi.Resources.Declared;
import org.waggle.common.storage.Storage;
import org.waggle.driver.spark.files.ClusterResources;
import org.waggle.executor.model.ModelFolder;
import org.waggle.executor.model.ModelSource;
import org.waggle.executor.model.peft.AdapterConfig;

/**
 * Keeps other runs from pruning the checkpoints that a run names as models. The run needs them to resume, and an
 * adapter always needs its base.
 *
 * @param folder the run that names them, which need not exist yet
 */
public record NamedCheckpoints(Storage storage, RunFolder folder) {
    private static final Logger LOG = LoggerFactory.getLogger(NamedCheckpoints.class);

    /**
     * Marks each checkpoint that holds a model of the recipe, or of its rewards, to be kept.
     *
     * @throws RunException if the run has not begun, and a checkpoint that is due to be pruned cannot be marked
     */
    public void keep(Recipe recipe) {
        if (folder.isTrial()) {
            return;
        }
        for (Declared declared : Resources.of(recipe, Resource.Kind.MODEL)) {
            if (!ClusterResources.namesModelOf(recipe, declared)
                    && !isMadeSafe(declared)
                    && !storage.exists(folder.metrics())) {
                throw RunException.input(
                        "Cannot use %s as a model: its run or series may delete it, and it cannot be marked to be kept"
                                + " (export it and name the export, or have its owner create an empty file named keep"
                                + " in its checkpoint's folder)",
                        declared.value());
            }
        }
    }

    private boolean isMadeSafe(Declared declared) {
        try {
            return ModelSource.existing(storage, declared.value())
                    .flatMap(model -> new ModelFolder(storage, model)
                            .run()
                            .filter(run -> isBase(declared, model) || !isBetweenSeries(run))
                            .map(run -> isMarked(run, model) || !isPruning(run, isBase(declared, model))))
                    .orElse(true);
        } catch (RunException e) {
            // This user may be allowed to read the model, but not the rest of its run.
            LOG.debug("Cannot read the run of {}", declared.value(), e);
            return true;
        }
    }

    private boolean isMarked(RunFolder run, Path model) {
        try {
            CheckpointStore.stepOf(model.getParent()).ifPresent(new CheckpointStore(storage, run.checkpoints())::keep);
            return true;
        } catch (RunException e) {
            LOG.debug("Cannot keep {}", model, e);
            return false;
        }
    }

    /** A run that has ended prunes nothing, so it can be trained from by a user who may only read it. */
    private boolean isPruning(RunFolder run, boolean isNeededForever) {
        return Lease.isHeld(storage, run.lease()) || (isNeededForever && SeriesFolder.isOfSeries(storage, run));
    }

    private boolean isBase(Declared declared, Path model) {
        return declared.owner() instanceof ModelRecipe own
                && !(own.adapter() instanceof AdapterRecipe.None)
                && !storage.exists(new Path(model, AdapterConfig.FILE));
    }

    /** Each run of a series names a newer model and is never resumed once it has ended, so it needs none for long. */
    private boolean isBetweenSeries(RunFolder other) {
        return SeriesFolder.isOfSeries(storage, folder) && SeriesFolder.isOfSeries(storage, other);
    }
}
