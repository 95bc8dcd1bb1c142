package org.waggle.driver.run.input;

import java.io.File;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.spi.Resource;
import org.waggle.common.spi.Resources;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.format.Fingerprint;
import org.waggle.executor.python.PythonCode;

/** The Python code in a run's folder. Like the data, it is copied once, and the run never reads the original again. */
public record StoredCode(Storage storage, RunFolder folder) {
    /**
     * Reads a recipe's code from the original files, keyed by the file names in the recipe.
     *
     * @throws org.waggle.common.failure.RunException if a file cannot be read
     */
    public static Map<String, PythonCode> originals(Record recipe) {
        return files(recipe).collect(Collectors.toMap(file -> file, PythonCode::read));
    }

    /** Copies the recipe's Python code into the run folder, skipping files that are already stored there. */
    public void store(Record recipe) {
        files(recipe).filter(file -> !storage.exists(path(file))).forEach(file -> {
            byte[] archive = PythonCode.read(original(file)).archive();
            storage.makeFolder(folder.code());
            storage.replace(path(file), archive);
        });
    }

    /** Returns a recipe's code: the stored copy of each file if there is one, else the original. */
    public Map<String, PythonCode> read(Record recipe) {
        return files(recipe).collect(Collectors.toMap(file -> file, this::read));
    }

    /** Returns the stored copy of a file if there is one, else the original. */
    public PythonCode read(String file) {
        Path path = path(file);
        return storage.exists(path)
                ? PythonCode.checked(storage.read(path), Storage.shown(path))
                : PythonCode.read(original(file));
    }

    /** Returns a warning for each source file that was edited after it was stored. */
    public List<String> hints(Record recipe) {
        return files(recipe)
                .filter(file -> file.endsWith(".py") && new File(original(file)).canRead())
                .filter(file -> !read(file).hasSameCode(PythonCode.read(original(file))))
                .map(file ->
                        "%s or a module that it imports has changed, but the run uses its stored copy (delete %s to resume with the new code)"
                                .formatted(file, Storage.shown(path(file))))
                .toList();
    }

    private String original(String file) {
        return new StoredPaths(storage, folder).original(file);
    }

    private static Stream<String> files(Record recipe) {
        return Resources.of(recipe, Resource.Kind.PYTHON).stream()
                .map(Resources.Declared::value)
                .distinct();
    }

    /**
     * Returns the path of a file's stored copy. A hash in the name distinguishes same-named files in different folders.
     */
    private Path path(String file) {
        String stem = file.substring(file.lastIndexOf('/') + 1).replaceFirst("(?s)\\W.*", "");
        return new Path(
                folder.code(),
                "%s-%s.zip".formatted(stem, Fingerprint.of(file).name()).replaceFirst("^[_-]+", ""));
    }
}
