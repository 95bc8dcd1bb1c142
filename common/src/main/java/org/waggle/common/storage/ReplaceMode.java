package org.waggle.common.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardCopyOption;
import java.util.Set;
import org.apache.hadoop.fs.FileContext;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Options;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RawLocalFileSystem;

/** How a file system replaces an existing file. */
enum ReplaceMode {
    /** Atomically, by renaming. */
    RENAMED,
    /** Atomically, when the stream is closed, as in object stores. */
    CLOSED,
    /** The old file is truncated first, so readers can see partial content. */
    EMPTIED;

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
        return EMPTIES.contains(scheme) ? EMPTIED : CLOSED;
    }

    /** Replaces a file atomically, on a file system of the kind {@link #RENAMED}. */
    static void moveOver(Storage storage, Path source, Path target) throws IOException {
        FileSystem files = storage.fileSystem(target);
        if (files instanceof RawLocalFileSystem local) {
            Files.move(
                    local.pathToFile(source).toPath(),
                    local.pathToFile(target).toPath(),
                    StandardCopyOption.ATOMIC_MOVE);
        } else if (!Storage.DRIVER.equals(target.toUri().getScheme())) {
            FileContext.getFileContext(target.toUri(), storage.configuration())
                    .rename(source, target, Options.Rename.OVERWRITE);
        } else if (!files.rename(source, target)) {
            throw new IOException("%s cannot be renamed".formatted(source.getName()));
        }
    }
}
