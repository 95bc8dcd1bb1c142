package org.waggle.driver.run.input;

import java.io.File;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.message.Term;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.spi.Resource;
import org.waggle.common.spi.Resources;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.format.Fingerprint;
import org.waggle.executor.call.python.PythonCode;
import org.waggle.executor.call.python.PythonComponent;

/** The Python code in a run's folder. Like the data, it is copied once, and only a correction replaces it. */
public record StoredCode(Storage storage, RunFolder folder) {
    /**
     * Reads a recipe's code from the original files, keyed by the file names in the recipe. Like every method here, it
     * leaves out a file that only executors have.
     *
     * @throws org.waggle.common.failure.RunException if a file cannot be read
     */
    public static Map<String, PythonCode> originals(Record recipe) {
        return files(recipe, PythonComponent::isLeftToExecutors)
                .collect(Collectors.toMap(file -> file, PythonCode::read));
    }

    /** Copies the recipe's Python code into the run folder, skipping files that are already stored there. */
    public void store(Record recipe) {
        files(recipe).filter(file -> !storage.exists(path(file))).forEach(file -> write(path(file), current(file)));
    }

    /** Returns a recipe's code as {@link #read(Record)} does, but some of the files as they are now. */
    public Map<String, PythonCode> readCorrected(Record recipe, Set<String> corrected) {
        // A pickle is never edited, and is gone once its script has ended.
        return files(recipe)
                .collect(Collectors.toMap(
                        file -> file,
                        file -> corrected.contains(file) && !file.endsWith(".pkl") ? current(file) : read(file)));
    }

    /**
     * Makes this the run's code. What it replaces is moved to the folder {@code replaced}, under its digest.
     *
     * @param storeRecipe is called when the code of both the old and the new recipe is there
     */
    public void replace(Record before, Map<String, PythonCode> code, Runnable storeRecipe) {
        List<String> former =
                files(before).filter(file -> storage.exists(path(file))).toList();
        Set<String> kept = code.values().stream().map(PythonCode::digest).collect(Collectors.toSet());
        former.stream()
                .map(this::read)
                .filter(old -> !kept.contains(old.digest()))
                .forEach(old -> write(new Path(folder.code(), "replaced/%s.zip".formatted(old.digest())), old));
        code.forEach((file, corrected) -> write(path(file), corrected));
        storeRecipe.run();
        former.stream().filter(file -> !code.containsKey(file)).map(this::path).forEach(storage::delete);
    }

    private void write(Path path, PythonCode code) {
        folder.writeCode(storage, path, code.archive());
    }

    private PythonCode current(String file) {
        return PythonCode.read(original(file));
    }

    /** Returns a recipe's code: the stored copy of each file if there is one, else the original. */
    public Map<String, PythonCode> read(Record recipe) {
        return files(recipe).collect(Collectors.toMap(file -> file, this::read));
    }

    /** Returns the stored copy of a file if there is one, else the original. */
    public PythonCode read(String file) {
        Path path = path(file);
        storage.requireAccess(folder.code());
        return storage.exists(path) ? PythonCode.checked(storage.read(path), Storage.shown(path)) : current(file);
    }

    /** Returns a sentence for each source file that was edited after it was stored, apart from the corrected ones. */
    public List<String> edits(Record recipe, Set<String> corrected) {
        return files(recipe)
                .filter(file -> !corrected.contains(file))
                .filter(file -> file.endsWith(".py") && new File(original(file)).canRead())
                .filter(file -> !read(file).hasSameCode(current(file)))
                .map(file ->
                        "%s or a module that it imports has changed, but the run uses its stored copy (to use the new code, %s)"
                                .formatted(file, remedy(recipe, file)))
                .toList();
    }

    /** A job takes no overrides when it resumes. */
    private String remedy(Record recipe, String file) {
        return recipe instanceof Recipe
                ? "resume with " + Term.CORRECTED_FILE.of(original(file))
                : "delete " + Storage.shown(path(file));
    }

    private String original(String file) {
        return new StoredPaths(storage, folder).original(file);
    }

    private Stream<String> files(Record recipe) {
        return files(recipe, (owner, file) -> owner.isLeftToExecutors(original(file)) && !storage.exists(path(file)));
    }

    private static Stream<String> files(Record recipe, BiPredicate<PythonComponent, String> isLeftOut) {
        return Resources.of(recipe, Resource.Kind.PYTHON).stream()
                .filter(file -> !(file.owner() instanceof PythonComponent owner && isLeftOut.test(owner, file.value())))
                .map(Resources.Declared::value)
                .distinct();
    }

    /**
     * Returns the path of a file's stored copy. A hash in the name distinguishes same-named files in different folders.
     */
    public Path path(String file) {
        String stem = file.substring(file.lastIndexOf('/') + 1).replaceFirst("(?s)\\W.*", "");
        return new Path(
                folder.code(),
                "%s-%s.zip".formatted(stem, Fingerprint.of(file).name()).replaceFirst("^[_-]+", ""));
    }
}
