package org.waggle.integration;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The finished run of {@code tiny.yaml}, which is trained once in a JVM. */
final class TinyRun {
    private static @Nullable Path original;

    private TinyRun() {}

    /** Copies the run into a new folder, which the test may change. */
    static synchronized RunFiles copyTo(Path root) throws IOException {
        if (original == null) {
            original = train();
        }
        return RunFiles.copyOf(original, root);
    }

    private static Path train() throws IOException {
        Path folder = Files.createTempDirectory("tiny-run");
        RunFiles run = Waggle.trained(Waggle.tiny(folder), folder.resolve("run"));
        try (Stream<Path> files = Files.walk(folder)) {
            // The JVM deletes in reverse order, so each folder is empty by its turn.
            files.forEach(file -> file.toFile().deleteOnExit());
        }
        return run.root();
    }
}
