package org.waggle.common.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Describes failures to read local files. */
public final class LocalFiles {
    private LocalFiles() {}

    /** Returns why a file could not be read, for a message. */
    public static String reason(Path file, IOException failure) {
        if (Files.isDirectory(file)) {
            return "it is a folder";
        }
        return Files.exists(file) ? String.valueOf(failure.getMessage()) : "there is no such file";
    }
}
