package org.waggle.executor.hub;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.OneLine;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.ReceivedFiles;

/**
 * The snapshots that the driver has sent to an executor. Spark delivers single files into one folder, so each file's
 * name holds its repository and commit, and links restore the layout of a cache.
 *
 * @param files the folder that Spark delivers files to
 */
public record ShippedSnapshots(Path files) {
    private static final String SLASH = "+";

    /** Returns the name that a file of a snapshot is sent under. */
    public static String name(HubId pinned, String file) {
        return String.join(SLASH, pinned.folderName(), pinned.revision(), file.replace("/", SLASH));
    }

    /**
     * Returns the folder of a Hub model's snapshot on this executor; empty if the driver did not send it. An id without
     * a commit hash must match exactly one of the sent commits.
     */
    public Optional<Path> find(HubId id) {
        String prefix = id.isPinned() ? name(id, "") : id.folderName() + SLASH;
        try {
            Set<Path> snapshots = new TreeSet<>();
            for (Path file : new ReceivedFiles(files).list(prefix)) {
                String[] parts = file.getFileName().toString().split(Pattern.quote(SLASH), 3);
                Path snapshot = new HubCache(files.resolve("waggle-hub")).snapshot(id.at(parts[1]));
                link(snapshot.resolve(parts[2].replace(SLASH, "/")), file);
                snapshots.add(snapshot);
            }
            return snapshots.size() == 1 ? snapshots.stream().findFirst() : Optional.empty();
        } catch (IOException e) {
            throw new RunException(
                    FailureKind.RESOURCE, "Cannot read model %s in %s: %s".formatted(id, files, OneLine.of(e)), e);
        }
    }

    /** Creates a symbolic link and its folder, unless it exists. */
    public static synchronized void link(Path link, Path target) throws IOException {
        if (!Files.isSymbolicLink(link)) {
            Files.createDirectories(link.getParent());
            Files.createSymbolicLink(link, target.toAbsolutePath());
        }
    }
}
