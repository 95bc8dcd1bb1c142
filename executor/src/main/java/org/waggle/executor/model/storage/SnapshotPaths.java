package org.waggle.executor.model.storage;

import java.util.Objects;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.waggle.executor.hub.HubId;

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
     * path unchanged.
     */
    public static Path localized(Path file) {
        return Stream.iterate(file.getParent(), Objects::nonNull, Path::getParent)
                .flatMap(folder -> HubId.ofSnapshot(folder.toString())
                        .flatMap(id -> ModelHost.find().snapshots().flatMap(offered -> offered.find(id)))
                        .map(copy -> new Path(
                                local(copy),
                                file.toString().substring(folder.toString().length() + 1)))
                        .stream())
                .findFirst()
                .orElse(file);
    }
}
