package org.waggle.executor.rollout.inference;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.apache.hadoop.fs.Path;
import org.waggle.common.recipe.resolve.CompletionLimits;
import org.waggle.common.storage.Storage;
import org.waggle.executor.model.ModelFolder;
import org.waggle.executor.model.SavedSettings;

/**
 * Where a model's completions ended in training. An export has them in a file, and a checkpoint in its run's recipe.
 */
record SavedLimits(Storage storage, Path folder) {
    /** Returns the limits; empty if they are unknown, or the model never sampled. */
    Optional<CompletionLimits> read() {
        if (storage.exists(file())) {
            return Optional.of(CompletionLimits.read(Storage.shown(file()), text(file())));
        }
        return new ModelFolder(storage, folder)
                .run()
                .flatMap(run -> CompletionLimits.ofRun(
                        Storage.shown(run.recipe()), run.readPublicRecipe(storage), folder.getName()));
    }

    private Path file() {
        return new Path(folder, SavedSettings.LIMITS_FILE);
    }

    private String text(Path file) {
        return new String(storage.read(file), StandardCharsets.UTF_8);
    }
}
