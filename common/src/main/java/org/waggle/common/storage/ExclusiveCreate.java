package org.waggle.common.storage;

import java.util.Optional;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.util.VersionInfo;

/** Detects object stores on which two concurrent calls of {@link Storage#putOnce} can both succeed. */
public final class ExclusiveCreate {
    /** The advice shown to the user when a store cannot create files exclusively; see {@link #weakness}. */
    public static final String REMEDY =
            "start only one driver per run, or use HDFS, or s3a: with Hadoop 3.4.2 or later (Spark 4.1)";

    /**
     * The URI scheme of Google Cloud Storage, whose connector makes every create conditional without declaring the
     * capability.
     */
    private static final String GOOGLE = "gs";

    private ExclusiveCreate() {}

    /**
     * Returns a warning if two drivers could both acquire a lease in this folder; empty if file creation there is
     * exclusive.
     */
    public static Optional<String> weakness(Storage storage, Path folder) {
        FileSystem files = storage.fileSystem(folder);
        String scheme = files.getUri().getScheme();
        boolean exclusive = ReplaceMode.of(scheme) != ReplaceMode.CLOSED
                || scheme.equals(GOOGLE)
                || Storage.reading(folder, () -> files.hasPathCapability(folder, PutIfAbsent.OPTION));
        return exclusive
                ? Optional.empty()
                : Optional.of(
                        "%s: has no conditional create on Hadoop %s, so two drivers that start at the same time can both take the lease"
                                .formatted(scheme, VersionInfo.getVersion()));
    }
}
