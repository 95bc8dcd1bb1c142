package org.waggle.driver.run;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.spark.api.java.JavaSparkContext;
import org.waggle.common.checkpoint.CheckpointStore;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.checkpoint.StoredRun;
import org.waggle.common.data.Records;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.resolve.RecipeReader;
import org.waggle.common.recipe.yaml.RecipeWriter;
import org.waggle.common.spi.ComponentRegistry;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.WarningKind;
import org.waggle.driver.observe.progress.RunConsole;
import org.waggle.driver.observe.progress.StrictWarnings;
import org.waggle.driver.run.input.CodeOverrides;
import org.waggle.driver.run.input.CodeUse;
import org.waggle.driver.run.input.RunData;
import org.waggle.driver.run.input.RunResources;
import org.waggle.driver.run.input.StoredCode;
import org.waggle.driver.run.input.StoredPaths;
import org.waggle.driver.run.preflight.CodeCheck;
import org.waggle.driver.train.phase.PhasePlugin;
import org.waggle.driver.train.plan.Lengths;
import org.waggle.executor.call.python.PythonCode;

/**
 * A stored run with the overrides that resume it. Its new length, its corrected code and what its trackers get are
 * stored for later resumes, and applying the same overrides again changes nothing.
 */
public final class Resumption {

    private final ComponentRegistry components = PhasePlugin.components();
    private final Storage storage;
    private final RunFolder folder;
    private final Recipe stored;
    private final CodeOverrides corrections;
    private final Recipe corrected;
    private final Recipe resumed;

    /**
     * Reads the run's recipe, and writes nothing.
     *
     * @throws RunException if an override is invalid, or sets a key that must not change
     */
    public Resumption(Storage storage, RunFolder folder, List<String> overrides) {
        this.storage = storage;
        this.folder = folder;
        RecipeReader reader = new RecipeReader(components);
        String source = folder.recipe().toString();
        String yaml = folder.readRecipe(storage);
        stored = reader.read(source, yaml, List.of());
        corrections = new CodeOverrides(
                RecipeReader.parsed(source, new StoredRun(storage, folder).text(components)),
                CodeUse.in(stored),
                new StoredPaths(storage, folder),
                overrides.stream().filter(RecipeReader::isCorrection).toList());
        corrected = reader.read(source, yaml, corrections.overrides());
        Stream<String> settings = overrides.stream().filter(override -> !RecipeReader.isCorrection(override));
        resumed = reader.resumed(
                source,
                yaml,
                Stream.concat(corrections.overrides().stream(), settings).toList());
        requireSharedFile();
    }

    /** Returns the recipe with all overrides. */
    public Recipe recipe() {
        return resumed;
    }

    /**
     * Checks a resume that a user has asked for, who may expect it to use edited code, or the data that a script
     * passes. A restart keeps what is stored.
     *
     * @param console has the warnings of a script that has compared its own functions and datasets
     * @throws RunException if either has changed, and the overrides neither correct it nor allow that
     */
    public void requireChosenInputs(RunConsole console) {
        new StoredCode(storage, folder)
                .edits(corrected, corrections.files())
                .forEach(edit -> console.record(WarningKind.CHANGED_CODE_IGNORED.of(edit), 0));
        StrictWarnings.requireNothingIgnored("Cannot resume the run", resumed.warnings(), console.warnings());
    }

    /**
     * Checks and stores the lasting changes. The caller must hold the run's lease.
     *
     * @throws RunException if the length does not fit, or corrected code fails the checks of a new run
     */
    public void store(JavaSparkContext spark, RunConsole console) {
        new StoredRun(storage, folder).migrate(components, console);
        LengthChange length = new LengthChange(storage, folder);
        boolean hasNewLength = length.isChanged(stored, resumed);
        if (hasNewLength) {
            length.keepResult(stored);
        }
        Recipe tracked = Records.with(corrected, "trackers", resumed.trackers());
        Recipe lasting = hasNewLength ? Records.with(tracked, "phases", resumed.phases()) : tracked;
        if (corrections.overrides().isEmpty()) {
            write(lasting);
            return;
        }
        StoredCode copies = new StoredCode(storage, folder);
        Map<String, PythonCode> code = copies.readCorrected(corrected, corrections.files());
        check(spark, code, console);
        copies.replace(stored, code, () -> write(lasting));
    }

    private void write(Recipe recipe) {
        RecipeWriter writer = new RecipeWriter(components);
        String yaml = writer.write(recipe);
        if (!yaml.equals(writer.write(stored))) {
            folder.writeRecipe(storage, yaml);
        }
    }

    private void check(JavaSparkContext spark, Map<String, PythonCode> code, RunConsole console) {
        CheckpointStore store = new CheckpointStore(storage, folder.checkpoints());
        Lengths lengths = Lengths.of(store);
        int ended = TrainingRun.ended(store);
        Recipe prepared = new RunResources(spark, folder).prepare(resumed, code, lengths, ended);
        PhaseRecipe next = RunResources.remaining(resumed.phases(), lengths, ended).stream()
                .findFirst()
                .orElse(resumed.phases().get(resumed.phases().size() - 1));
        new CodeCheck(spark, prepared, code, false)
                .run(RunData.opened(spark, prepared, folder, console.progressOnly()), next.name())
                .forEach(console::warn);
        console.enforce(resumed.warnings().onceBegun());
    }

    /** A reward in the environment's file runs in its process, where it sees the same variables and instances. */
    private void requireSharedFile() {
        for (String key : inEnvironmentFile(stored)) {
            if (!inEnvironmentFile(corrected).contains(key)) {
                throw RunException.input(
                        "Cannot correct only one of %s and the environment: they share a file, and so their variables (give both the same file)",
                        key);
            }
        }
    }

    private static List<String> inEnvironmentFile(Recipe recipe) {
        List<CodeUse> uses = CodeUse.in(recipe);
        List<String> files =
                uses.stream().filter(use -> !use.isReward()).map(CodeUse::file).toList();
        return uses.stream()
                .filter(use -> files.contains(use.file()))
                .map(CodeUse::key)
                .toList();
    }
}
