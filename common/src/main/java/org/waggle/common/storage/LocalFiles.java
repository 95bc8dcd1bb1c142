package org.waggle.common.storage;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Describes failures to read local files. */
public final class LocalFiles {
    /** The explanation in error messages for a file that cannot be decoded as text. */
    public static final String NO_TEXT = "it is not text (must be YAML in UTF-8, or in UTF-16 with a byte-order mark)";

    private LocalFiles() {}

    /** Returns why a file could not be read, for a message. */
    public static String reason(Path file, IOException failure) {
        if (Files.isDirectory(file)) {
            return "it is a folder";
        }
        if (failure instanceof CharacterCodingException) {
            return NO_TEXT;
        }
        return Files.exists(file) ? String.valueOf(failure.getMessage()) : "there is no such file";
    }
}
