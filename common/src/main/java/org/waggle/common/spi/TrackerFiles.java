package org.waggle.common.spi;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Optional;
import org.waggle.common.failure.RunException;

/**
 * Files in a run folder, on any file system. Paths are relative to the folder, and start with the tracker's name:
 * {@code tensorboard/events}.
 */
public interface TrackerFiles {
    /** Reads a small file; empty if it does not exist. */
    Optional<String> read(String path);

    /** Atomically creates or replaces a small file. */
    void write(String path, String text);

    /**
     * Creates or replaces a file that others can read while it grows. {@link OutputStream#flush} makes written bytes
     * visible. In an object store it rewrites the file, so continue a long one in a new file.
     */
    OutputStream create(String path);

    /** Copies a file of any size to its {@link TrackedModel.File#path}, replacing an existing one. */
    default void copy(TrackedModel.File file) {
        try (InputStream in = file.open();
                OutputStream out = create(file.path())) {
            in.transferTo(out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Returns file access rooted at the given URI instead of the run folder, such as at a tracking server's artifact
     * root.
     *
     * @throws RunException if no file system serves the URI
     */
    default TrackerFiles at(String uri) {
        throw RunException.input("Cannot open the file system of %s", uri);
    }
}
