package org.waggle.common.storage;

import org.apache.hadoop.fs.Path;

/** Explains that a path which the user wrote leads nowhere. */
public final class MissingPath {
    private MissingPath() {}

    /**
     * Returns the reason for a message. It names where the path was sought, if the user may have meant a local file.
     */
    public static String reason(String written, Path sought) {
        String where = written.contains(":/") || "file".equals(sought.toUri().getScheme())
                ? ""
                : " at %s (a path without a scheme is on the default file system; for a local file, write file://%s)"
                        .formatted(sought, UserEnvironment.current().file(written));
        return "there is no such file or folder" + where;
    }
}
