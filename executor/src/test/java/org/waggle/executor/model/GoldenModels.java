package org.waggle.executor.model;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Makes editable copies of the tiny reference models. */
final class GoldenModels {
    static final Path FOLDER = Path.of("src/test/resources/golden");

    private GoldenModels() {}

    /** Copies a model to {@code folder/name}. */
    static Path copy(String name, Path folder) throws IOException {
        Path to = Files.createDirectories(folder.resolve(name));
        try (Stream<Path> files = Files.list(FOLDER.resolve(name))) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(file.getFileName()));
            }
        }
        return to;
    }
}
