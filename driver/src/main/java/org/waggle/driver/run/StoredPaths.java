package org.waggle.driver.run;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.io.File;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import org.apache.hadoop.fs.FileSystem;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Resource;
import org.waggle.common.spi.Resources;
import org.waggle.common.spi.Resources.Declared;
import org.waggle.common.storage.Json;
import org.waggle.common.storage.Storage;
import org.waggle.driver.files.ClusterResources;
import org.waggle.executor.model.ModelSource;

/**
 * What a recipe's relative paths stood for when its run was started, so that it resumes from any working folder. The
 * stored recipe keeps them as written, so a project that was moved as a whole resumes too.
 */
public record StoredPaths(Storage storage, RunFolder folder) {
    /** Stores those of a new run. */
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

    /** On another default file system, a relative path does not depend on the working folder. */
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
     * Returns the run's recipe, or a part of it, with the original paths where the working folder has changed. Python
     * code and tables keep their names, under which the run has stored them.
     */
    public <T> T resolve(T root) {
        JsonNode paths = read();
        return Resources.replace(
                root,
                declared -> declared.kind() == Resource.Kind.PYTHON
                                || declared.kind() == Resource.Kind.TABLE
                                || ClusterResources.namesModelOf(root, declared)
                        ? declared.value()
                        : original(paths, declared.value()));
    }

    /** Returns the path of the file that a value named at the start, if that is elsewhere and still exists. */
    String original(String value) {
        return original(read(), value);
    }

    private String original(JsonNode paths, String value) {
        String stored = paths.path(value).asText();
        return !stored.isEmpty() && !stored.equals(absolute(value)) && exists(stored) ? stored : value;
    }

    /** The path may be a glob, or a model's name with the commit of its base. */
    private boolean exists(String path) {
        return new File(path.replaceFirst("[^/]*[*?\\[{].*", "")).exists()
                || ModelSource.existing(storage, path).isPresent();
    }

    private static String absolute(String value) {
        return new File(value).getAbsolutePath();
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
