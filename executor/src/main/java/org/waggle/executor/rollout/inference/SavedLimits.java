package org.waggle.executor.rollout.inference;

import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.recipe.resolve.CompletionLimits;
import org.waggle.common.storage.Storage;
import org.waggle.executor.model.ModelFolder;
import org.waggle.executor.model.SavedSettings;

/**
 * Where a model's completions ended in training. An export has them in a file, and a checkpoint in its run's recipe. A
 * dataset's snapshot has that file too, if its completions need more than the usual limit.
 *
 * @param folder that of a model or a snapshot
 */
public record SavedLimits(Storage storage, Path folder) {
    /** Returns a model's limits; empty if they are unknown, or the usual ones suffice. */
    public Optional<CompletionLimits> read() {
        return inFile().or(() -> new ModelFolder(storage, folder).run().flatMap(this::ofRun));
    }

    /** Stores limits in the folder. */
    public void write(CompletionLimits limits) {
        storage.replace(file(), limits.write().getBytes(StandardCharsets.UTF_8));
    }

    private Optional<CompletionLimits> ofRun(RunFolder run) {
        String source = Storage.shown(run.recipe());
        String recipe = run.readPublicRecipe(storage);
        Optional<CompletionLimits> ofData = ofData(run);
        return CompletionLimits.ofRun(source, recipe, folder.getName())
                .map(sampled -> ofData.filter(any -> CompletionLimits.isSupervisedIn(source, recipe))
                        .map(sampled::covering)
                        .orElse(sampled))
                .or(() -> ofData);
    }

    private Optional<CompletionLimits> ofData(RunFolder run) {
        Stream<Path> ofPhases = storage.list(run.dataOfPhases()).stream().map(FileStatus::getPath);
        return Stream.concat(Stream.of(run.data(), run.data(folder.getName())), ofPhases)
                .flatMap(data -> new SavedLimits(storage, data).inFile().stream())
                .max(Comparator.comparingInt(CompletionLimits::maxTokens));
    }

    private Optional<CompletionLimits> inFile() {
        return Optional.of(file())
                .filter(storage::exists)
                .map(file -> CompletionLimits.read(
                        Storage.shown(file), new String(storage.read(file), StandardCharsets.UTF_8)));
    }

    private Path file() {
        return new Path(folder, SavedSettings.LIMITS_FILE);
    }
}
