package org.waggle.common.checkpoint;

import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.migration.RecipeMigration;
import org.waggle.common.recipe.migration.StoredFormat;
import org.waggle.common.recipe.resolve.AttemptKeys;
import org.waggle.common.recipe.resolve.BegunRun;
import org.waggle.common.recipe.resolve.RecipeReader;
import org.waggle.common.recipe.resolve.StoredPrompts;
import org.waggle.common.recipe.yaml.RecipeSchema;
import org.waggle.common.recipe.yaml.RecipeSecrets;
import org.waggle.common.spi.ComponentRegistry;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.Log;
import org.waggle.common.warning.RunWarning;
import org.waggle.common.weights.WeightFiles;

/**
 * Opens a run of any release up to this one. Reading migrates in memory, and only {@link #migrate} writes. Checkpoints
 * are never rewritten, because of their checksums. Each method throws a {@code RunException} for a later format.
 */
public record StoredRun(Storage storage, RunFolder folder) {
    /** Returns the recipe of a training run, with overrides as {@code PATH=VALUE}. */
    public Recipe recipe(ComponentRegistry components, List<String> overrides) {
        return new RecipeReader(components).read(source(), folder.readRecipe(storage), overrides);
    }

    /** Returns the text of the recipe in today's format, without its secrets if this user may not read them. */
    public String text(ComponentRegistry components) {
        return new RecipeMigration(new RecipeSchema(components)).text(source(), folder.readPublicRecipe(storage));
    }

    /** Returns whether a text is a copy of the run's recipe, from before or after its migration. */
    public boolean hasRecipe(ComponentRegistry components, String source, String yaml) {
        return AttemptKeys.equalOtherwise(
                new RecipeMigration(new RecipeSchema(components)).text(source, yaml), text(components));
    }

    /** Returns the recipe as its user gave it; empty if the run did not store that. */
    public Optional<String> given() {
        return read(folder.rawRecipe());
    }

    /** Returns what a recipe needs to continue the run. For a tuned run, that is its recipe before the trials. */
    public BegunRun begun(boolean isOfSeries, Log log) {
        String recipe = read(folder.untunedRecipe()).orElseGet(() -> folder.readRecipe(storage));
        return new BegunRun(source(), recipe, given(), isOfSeries, log);
    }

    /**
     * Rewrites a recipe of an earlier format, and keeps the original beside it. The caller must hold the run's lease.
     *
     * @param log receives a note for each behavior that the run cannot keep
     */
    public void migrate(ComponentRegistry components, Log log) {
        if (!storage.exists(folder.recipe())) {
            return;
        }
        String original = folder.readRecipe(storage);
        if (StoredFormat.isCurrent(original)) {
            return;
        }
        Set<String> notes = new LinkedHashSet<>();
        String current = new RecipeMigration(new RecipeSchema(components), notes::add).text(source(), original);
        notes.forEach(log::note);
        if (!storage.exists(folder.originalRecipe())) {
            RecipeSecrets.store(storage, folder.originalRecipe(), original);
        }
        folder.writeRecipe(storage, current);
    }

    /**
     * Returns whether the run can end a part after a step. Earlier releases had fewer parts, and so no checkpoint
     * there.
     */
    public boolean canEndPartAt(int step) {
        return step >= checkpoints().latest().map(Manifest::step).orElse(0)
                || storage.exists(checkpoints().folder(step));
    }

    /** Returns whether a run has finished, if its release did not record its state. */
    public boolean hasFinishedUnrecorded(boolean hasLastStep) {
        return storage.exists(folder.report())
                && (hasLastStep
                        || checkpoints().latest().stream()
                                .anyMatch(latest ->
                                        !latest.state().path("stopped_early").isEmpty()));
    }

    /**
     * Returns the prompt settings of a model whose checkpoint has none, since earlier releases stored them only in the
     * recipe. Their classifiers were never scored with them.
     */
    public Optional<PromptRecipe> prompts(String model, boolean isClassifier) {
        return isClassifier
                ? Optional.empty()
                : StoredPrompts.ofRun(Storage.shown(folder.recipe()), folder.readPublicRecipe(storage), model);
    }

    /**
     * Returns a run's warnings, followed by the hints of steps that an earlier release ran, which only the metrics
     * hold. Those have no name, and their step is in the message, so that none counts as a repetition of another.
     *
     * @param hints the hints of the metrics, each with its step
     */
    public static List<RunWarning> warnings(List<RunWarning> recorded, Stream<Map.Entry<Integer, String>> hints) {
        Set<Integer> steps = recorded.stream().map(RunWarning::step).collect(Collectors.toSet());
        Stream<RunWarning> unrecorded = hints.filter(hint -> !steps.contains(hint.getKey()))
                .map(hint -> new RunWarning("", new RunWarning("", hint.getValue(), hint.getKey()).located(), 0));
        return Stream.concat(recorded.stream(), unrecorded).toList();
    }

    /** Returns the critic's file of a model folder, which need not exist. Earlier releases put it beside the model. */
    public static Path critic(Storage storage, Path model) {
        Path file = new Path(model, WeightFiles.CRITIC);
        Path beside = new Path(model, file.getName());
        return !storage.exists(file) && storage.exists(beside) ? beside : file;
    }

    /** Returns whether a table's name is that of the global view in which earlier releases passed a DataFrame. */
    public static boolean wasDataFrame(String name) {
        return name.matches("global_temp\\.waggle_\\w+");
    }

    /** Returns whether a saved model's file must not be copied. Earlier releases saved the messages of warnings. */
    public static boolean mayQuoteData(Path model, Path file) {
        return file.equals(new RunFolder(model).warnings());
    }

    private CheckpointStore checkpoints() {
        return new CheckpointStore(storage, folder.checkpoints());
    }

    private String source() {
        return folder.recipe().toString();
    }

    private Optional<String> read(Path file) {
        return Optional.of(file).filter(storage::exists).map(storage::read).map(StoredRun::decoded);
    }

    private static String decoded(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
