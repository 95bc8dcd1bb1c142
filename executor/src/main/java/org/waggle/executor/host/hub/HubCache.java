package org.waggle.executor.host.hub;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Json;
import org.waggle.common.storage.LocalFiles;

/**
 * A Hugging Face cache: {@code models--ORG--NAME/refs/BRANCH} holds a commit hash, {@code snapshots/COMMIT/} its files.
 *
 * @param root absolute path of the cache
 */
public record HubCache(Path root) {
    /**
     * Returns the model id with its revision resolved to a cached commit hash; empty if the cache has no snapshot of
     * that revision. The snapshot may lack files.
     */
    public Optional<HubId> pinned(HubId id) {
        return Optional.of(id.isPinned() ? id : id.at(commit(id)))
                .filter(pinned -> pinned.isPinned() && Files.isDirectory(snapshot(pinned)));
    }

    /** Returns the cache folder of a model id whose revision is a commit hash. The folder need not exist. */
    public Path snapshot(HubId pinned) {
        return root.resolve(pinned.folderName()).resolve("snapshots").resolve(pinned.revision());
    }

    /**
     * Returns the names of all files of a commit; empty unless the library or our script has stored a readable list.
     */
    public Optional<List<String>> listing(HubId pinned) {
        String file = pinned.revision() + ".json";
        return listing(root.resolve(Path.of(pinned.folderName(), "trees", file)))
                .or(() -> listing(root.resolve(Path.of(".locks/waggle-models", pinned.folderName(), file))));
    }

    private static Optional<List<String>> listing(Path tree) {
        try {
            return Optional.of(Json.parse(Files.readAllBytes(tree)).path("files"))
                    .filter(JsonNode::isObject)
                    .map(files ->
                            files.properties().stream().map(Map.Entry::getKey).toList());
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Returns whether the cache records that a file does not exist at this commit. */
    public boolean isKnownAbsent(HubId pinned, String file) {
        return Files.exists(root.resolve(Path.of(pinned.folderName(), ".no_exist", pinned.revision(), file)));
    }

    /** Returns whether this process may write to the cache, or create it. */
    boolean isWritable() {
        return Stream.iterate(root, Objects::nonNull, Path::getParent)
                .filter(Files::exists)
                .findFirst()
                .filter(folder -> Files.isDirectory(folder) && Files.isWritable(folder))
                .isPresent();
    }

    private String commit(HubId id) {
        Path ref = root.resolve(id.folderName()).resolve("refs").resolve(id.revisionOrMain());
        try {
            return Files.isRegularFile(ref) ? Files.readString(ref).strip() : "";
        } catch (IOException e) {
            throw RunException.input("Cannot read %s: %s", ref, LocalFiles.reason(ref, e));
        }
    }
}
