package org.waggle.common.storage;

import java.util.stream.Stream;

/**
 * The hidden folders for temporary copies and sent code. Their names make them, and all that is written into them,
 * private under any umask, whichever process writes.
 */
public enum PrivateFolder {
    /** A snapshot of data that belongs to no run. */
    DATA(".waggle-data-"),
    /** Files on their way between a client and the driver. */
    TRANSFER(".waggle-transfer-"),
    /** The code and data that clients have sent. */
    UPLOADS(".waggle-uploads"),
    /** A run's copy of the modules and files of its session. */
    ARTIFACTS(".waggle-artifacts");

    private final String prefix;

    PrivateFolder(String prefix) {
        this.prefix = prefix;
    }

    /** Returns the folder's name, or the start of it. */
    public String prefix() {
        return prefix;
    }

    /** Returns whether an absolute path is such a folder, or lies in one. */
    static boolean holds(String path) {
        return Stream.of(values()).anyMatch(folder -> path.contains("/" + folder.prefix));
    }
}
