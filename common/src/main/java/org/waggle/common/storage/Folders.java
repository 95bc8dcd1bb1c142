package org.waggle.common.storage;

import java.util.Objects;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;

/** Compares paths by their names alone, without asking a file system. */
public final class Folders {
    private Folders() {}

    /** Returns whether a path is a folder itself or lies inside it. Both must be qualified in the same way. */
    public static boolean contains(Path folder, Path path) {
        return Stream.iterate(path, Objects::nonNull, Path::getParent).anyMatch(folder::equals);
    }
}
