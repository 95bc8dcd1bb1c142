package org.waggle.executor.model.storage;

import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.waggle.executor.host.hub.CacheUse;
import org.waggle.executor.host.hub.ExecutorSnapshots;
import org.waggle.executor.host.hub.HubId;
import org.waggle.executor.host.hub.ModelCache;

/** The paths at which this process reads the files of Hub models. */
public final class SnapshotPaths {
    private SnapshotPaths() {}

    /**
     * Converts a local path to a Hadoop path with the {@code file} scheme, since the default file system may be HDFS.
     */
    public static Path local(java.nio.file.Path path) {
        return new Path("file", null, path.toAbsolutePath().toString());
    }

    /**
     * On an executor, maps a file in the driver's cache to its own, fetching the model if necessary; returns any other
     * path unchanged. On the driver, downloads a model again if it has been evicted.
     */
    public static Path localized(Path file) {
        return Stream.iterate(file.getParent(), Objects::nonNull, Path::getParent)
                .flatMap(folder -> HubId.ofSnapshot(folder.toString())
                        .flatMap(id -> fetched(id, folder))
                        .map(copy -> new Path(
                                local(copy),
                                file.toString().substring(folder.toString().length() + 1)))
                        .stream())
                .findFirst()
                .orElse(file);
    }

    /** Returns whether a file is in a {@link ModelCache}, where it may come and go but never changes. */
    public static boolean isEvictable(Path file) {
        return entry(file).isPresent();
    }

    private static Optional<java.nio.file.Path> entry(Path path) {
        return "file".equals(path.toUri().getScheme())
                ? ModelCache.entryOf(java.nio.file.Path.of(path.toUri().getPath()))
                : Optional.empty();
    }

    /** Returns an executor's copy of a snapshot; empty if the snapshot is to be read in place. */
    private static Optional<java.nio.file.Path> fetched(HubId id, Path snapshot) {
        ModelHost host = ModelHost.find();
        Optional<ExecutorSnapshots> offered = host.snapshots();
        if (offered.isEmpty()) {
            entry(snapshot).ifPresent(entry -> {
                CacheUse.note(entry);
                if (!ModelCache.isComplete(entry)) {
                    host.restore(id);
                }
            });
        }
        return offered.flatMap(snapshots -> snapshots.find(id));
    }
}
