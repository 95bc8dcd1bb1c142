package org.waggle.common.storage;

import java.util.Set;

/** How a file system replaces an existing file. */
enum ReplaceMode {
    /** Atomically, by renaming. */
    RENAMED,
    /** Atomically, when the stream is closed, as in object stores. */
    CLOSED,
    /**
     * By two renames, because a rename there replaces no file, and a write empties it first. In between, the old file
     * has another name.
     */
    SWAPPED;

    private static final Set<String> RENAMES = Set.of("file", "hdfs", "viewfs", Storage.DRIVER);

    /**
     * URI schemes of file systems that truncate a file before overwriting it, as Hadoop's output stream specification
     * allows ("Consistency and Visibility").
     */
    private static final Set<String> EMPTIES = Set.of("abfs", "abfss", "wasb", "wasbs", "webhdfs", "swebhdfs");

    /** Returns the behavior for a URI scheme. Unknown schemes count as object stores. */
    static ReplaceMode of(String scheme) {
        if (RENAMES.contains(scheme)) {
            return RENAMED;
        }
        return EMPTIES.contains(scheme) ? SWAPPED : CLOSED;
    }
}
