package org.waggle.executor.model;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** The tiny models with reference values, to be changed. */
final class GoldenModels {
    static final Path FOLDER = Path.of("src/test/resources/golden");

    private GoldenModels() {}

    /** A copy of a model below a folder, under its name. */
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
