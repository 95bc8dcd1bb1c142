package org.waggle.driver.run.input;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.checkpoint.SavedInputs;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Resource;
import org.waggle.common.spi.Resources;
import org.waggle.common.spi.Resources.Declared;
import org.waggle.common.storage.Json;
import org.waggle.common.storage.Storage;
import org.waggle.common.storage.UserEnvironment;
import org.waggle.driver.spark.files.ClusterResources;
import org.waggle.executor.model.ModelSource;

/**
 * Records the absolute form of a recipe's relative paths when a run starts, so that the run can resume from any working
 * folder. The stored recipe keeps the relative paths, so a project that was moved as a whole resumes too.
 */
public record StoredPaths(Storage storage, RunFolder folder) {
    /** Stores the absolute form of each relative local path in a new run's recipe. */
    public void store(Record recipe) {
        Map<String, String> paths = new TreeMap<>();
        Resources.of(recipe).stream()
                .filter(declared -> !declared.value().matches("(?s)([A-Za-z][\\w+.-]*:)?/.*") && isLocal(declared))
                .forEach(declared -> paths.put(declared.value(), absolute(declared.value())));
        if (paths.isEmpty()) {
            storage.delete(folder.paths());
        } else {
            storage.replace(folder.paths(), Json.page(Json.tree(paths)));
        }
    }

    /**
     * Returns whether a resource is on the local file system. Only there does a relative path depend on the working
     * folder.
     */
    private boolean isLocal(Declared declared) {
        boolean isLocalDefault =
                "file".equals(FileSystem.getDefaultUri(storage.configuration()).getScheme());
        return switch (declared.kind()) {
            case FILE, COMMAND, PYTHON -> declared.isLocalFile();
            case MODEL -> isLocalDefault && exists(declared.value());
            case DATA, SHARED, DRIVER -> isLocalDefault;
            case TABLE -> false;
        };
    }

    /**
     * Returns the run's recipe, or a part of it, with relative paths replaced by the recorded absolute paths if the
     * working folder has changed. Python files and tables keep their names, which identify the run's stored copies.
     */
    public <T> T resolve(T root) {
        JsonNode paths = read();
        return Resources.replace(
                root,
                declared -> declared.kind() == Resource.Kind.PYTHON
                                || declared.kind() == Resource.Kind.TABLE
                                || ClusterResources.namesModelOf(root, declared)
                        ? declared.value()
                        : SavedInputs.near(storage, folder.root(), declared.value())
                                .map(Path::toString)
                                .orElseGet(() -> original(paths, declared.value())));
    }

    /**
     * Returns the absolute path recorded for {@code value} if it still exists and {@code value} now resolves elsewhere.
     * Otherwise returns {@code value}.
     */
    public String original(String value) {
        return original(read(), value);
    }

    private String original(JsonNode paths, String value) {
        String stored = paths.path(value).asText();
        return !stored.isEmpty() && !stored.equals(absolute(value)) && exists(stored) ? stored : value;
    }

    /**
     * Returns whether a path exists; for a glob, whether the folder before its first wildcard does. The path may also
     * be a model's name with the commit of its base.
     */
    private boolean exists(String path) {
        return UserEnvironment.current()
                        .file(path.replaceFirst("[^/]*[*?\\[{].*", ""))
                        .exists()
                || ModelSource.existing(storage, path).isPresent();
    }

    private static String absolute(String value) {
        return UserEnvironment.current().file(value).getPath();
    }

    private JsonNode read() {
        try {
            return storage.exists(folder.paths())
                    ? Json.parse(storage.read(folder.paths()))
                    : MissingNode.getInstance();
        } catch (IOException e) {
            throw new RunException(
                    FailureKind.INPUT,
                    "Cannot read %s: it is not JSON (delete it, and resume in the folder where the run was started)"
                            .formatted(Storage.shown(folder.paths())),
                    e);
        }
    }
}
