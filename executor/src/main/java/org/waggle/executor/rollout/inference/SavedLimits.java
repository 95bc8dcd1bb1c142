package org.waggle.executor.rollout.inference;

import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.recipe.resolve.CompletionLimits;
import org.waggle.common.storage.Storage;
import org.waggle.executor.model.ModelFolder;
import org.waggle.executor.model.SavedSettings;

/**
 * Where a model's completions ended in training. An export has them in a file, and a checkpoint in its run's recipe, or
 * else from the model that the run started from. A dataset's snapshot has that file too, if its completions need more
 * than the usual limit.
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
        write(file(), limits);
    }

    /**
     * Stores the limits of this folder's model with a run that starts from it, and may outlast it. They count only if
     * the run samples nothing, so they leave room for supervised completions of the usual length. Those of episodes are
     * not passed on, since such a run has no environment.
     *
     * @param context gives the model's context length
     * @param cutsReplies tests whether a stop string would cut off what the run teaches
     */
    public void passTo(RunFolder run, IntSupplier context, Predicate<String> cutsReplies) {
        read().filter(limits -> !limits.ofEpisodes()).ifPresent(limits -> {
            int usual = Math.min(CompletionLimits.USUAL_TOKENS, context.getAsInt() / 2);
            List<String> stop =
                    limits.stop().stream().filter(cutsReplies.negate()).toList();
            write(run.initialLimits(), new CompletionLimits(Math.max(usual, limits.maxTokens()), stop, false));
        });
    }

    private void write(Path file, CompletionLimits limits) {
        storage.replace(file, limits.write().getBytes(StandardCharsets.UTF_8));
    }

    private Optional<CompletionLimits> ofRun(RunFolder run) {
        String source = Storage.shown(run.recipe());
        String recipe = run.readPublicRecipe(storage);
        Optional<CompletionLimits> ofData = ofData(run);
        return CompletionLimits.ofRun(source, recipe, folder.getName())
                .map(sampled -> ofData.filter(any -> CompletionLimits.isSupervisedIn(source, recipe))
                        .map(sampled::covering)
                        .orElse(sampled))
                .or(() -> CompletionLimits.afterData(
                        in(run.initialLimits())
                                .filter(any -> CompletionLimits.isMainModel(source, recipe, folder.getName())),
                        ofData));
    }

    private Optional<CompletionLimits> ofData(RunFolder run) {
        Stream<Path> ofPhases = storage.list(run.dataOfPhases()).stream().map(FileStatus::getPath);
        return Stream.concat(Stream.of(run.data(), run.data(folder.getName())), ofPhases)
                .flatMap(data -> new SavedLimits(storage, data).inFile().stream())
                .max(Comparator.comparingInt(CompletionLimits::maxTokens));
    }

    private Optional<CompletionLimits> inFile() {
        return in(file());
    }

    private Optional<CompletionLimits> in(Path path) {
        return Optional.of(path)
                .filter(storage::exists)
                .map(file -> CompletionLimits.read(
                        Storage.shown(file), new String(storage.read(file), StandardCharsets.UTF_8)));
    }

    private Path file() {
        return new Path(folder, SavedSettings.LIMITS_FILE);
    }
}
