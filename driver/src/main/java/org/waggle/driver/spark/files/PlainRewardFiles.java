package org.waggle.driver.spark.files;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.spi.Resources;
import org.waggle.common.spi.Resources.Declared;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.ResumeWarning;
import org.waggle.common.warning.Warning;
import org.waggle.executor.python.PythonCode;
import org.waggle.executor.reward.external.PythonReward;

/**
 * The files of a run's rewards of type {@code python}. Each start imports them anew, so the run keeps only their
 * digests, to notice an edit.
 */
public record PlainRewardFiles(Storage storage, RunFolder run) {
    /** Records the digests for a new run. */
    public void store(Recipe recipe) {
        store(recipe, any -> true);
    }

    /** Records the digests of the files whose names pass a test. */
    public void store(Recipe recipe, Predicate<String> isCurrent) {
        files(recipe)
                .filter(file -> isCurrent.test(file.value()))
                .forEach(file -> digest(file.value())
                        .ifPresent(
                                digest -> run.writeCode(storage, path(file), digest.getBytes(StandardCharsets.UTF_8))));
    }

    /** Returns a warning for each file that was edited since the run started. Earlier releases recorded no digests. */
    public List<Warning> warnings(Recipe recipe) {
        return files(recipe)
                .filter(this::isEdited)
                .map(file -> ResumeWarning.CHANGED_CODE_USED.of(
                        ("%s or a module that it imports has changed since %s started. The remaining steps use the new"
                                        + " code, so their rewards may not be comparable with the earlier ones")
                                .formatted(file.value(), Storage.shown(run.root()))))
                .distinct()
                .toList();
    }

    private boolean isEdited(Declared file) {
        return storage.exists(path(file))
                && digest(file.value())
                        .filter(now -> !now.equals(new String(storage.read(path(file)), StandardCharsets.UTF_8)))
                        .isPresent();
    }

    private static Stream<Declared> files(Recipe recipe) {
        return Resources.of(recipe).stream().filter(declared -> declared.owner() instanceof PythonReward);
    }

    /** Returns a file's digest; empty if the driver cannot read the file, which only the executors need. */
    public static Optional<String> digest(String file) {
        try {
            return Optional.of(PythonCode.read(file).digest());
        } catch (RunException e) {
            return Optional.empty();
        }
    }

    /** Named by the recipe key, because the file's path depends on the working folder. */
    private Path path(Declared file) {
        return new Path(run.code(), file.key().replaceAll("[^\\w.-]", "_") + ".sha256");
    }
}
