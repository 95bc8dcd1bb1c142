package org.waggle.executor.call.python;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.waggle.common.storage.FileBundle;

/**
 * Code and data files that a Spark Connect client has sent. The worker's module {@code uploads} runs such code as if on
 * the client.
 *
 * @param root has the client's files under their absolute paths, and a marker file that names its working folder
 */
record Upload(Path root) {
    private static final String MARKER = ".waggle-upload";

    /** Returns the upload that an absolute path is part of, if any. */
    static Optional<Upload> around(Path path) {
        return Stream.iterate(path, Objects::nonNull, Path::getParent)
                .filter(parent -> Files.exists(parent.resolve(MARKER)))
                .findFirst()
                .map(Upload::new);
    }

    /** Bundles all files. None is linked into an executor's working folder, which the runs of all clients share. */
    FileBundle bundle(String key, Path origin) throws IOException {
        try (Stream<Path> below = Files.walk(root)) {
            return new FileBundle(
                    key,
                    origin,
                    List.of(root.resolve(MARKER)),
                    below.filter(Files::isRegularFile).toList(),
                    List.of());
        }
    }
}
