package org.waggle.driver.run.input;

import org.apache.hadoop.fs.Path;
import org.slf4j.LoggerFactory;
import org.waggle.common.checkpoint.CheckpointStore;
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
    /** Marks each checkpoint that holds a model of the recipe, or of its rewards, to be kept. */
    public void keep(Recipe recipe) {
        if (folder.isTrial()) {
            return;
        }
        Resources.of(recipe, Resource.Kind.MODEL).stream()
                .filter(declared -> !ClusterResources.namesModelOf(recipe, declared))
                .forEach(this::keep);
    }

    private void keep(Declared declared) {
        try {
            ModelSource.existing(storage, declared.value())
                    .ifPresent(model -> new ModelFolder(storage, model)
                            .run()
                            .filter(run -> isBase(declared, model) || !isBetweenSeries(run))
                            .ifPresent(run -> CheckpointStore.stepOf(model.getParent())
                                    .ifPresent(new CheckpointStore(storage, run.checkpoints())::keep)));
        } catch (RunException e) {
            // A model that this user may only read can still be trained from.
            LoggerFactory.getLogger(NamedCheckpoints.class).debug("Cannot keep {}", declared.value(), e);
        }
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
