package org.waggle.common.storage;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;

/**
 * A local file or folder that can be listed but not opened, because its name is not in the encoding of the JVM's
 * locale. Without a locale, as under cron, that is every name outside ASCII.
 */
public final class UndecodableFile extends FileStatus {
    private static final long serialVersionUID = 1;
    private static final char REPLACEMENT = '\uFFFD';
    private static final Charset NAMES = Charset.forName(System.getProperty("sun.jnu.encoding", "UTF-8"));

    /**
     * Describes an entry of a folder.
     *
     * @param entry has the name's bytes, which {@code path} has lost
     */
    UndecodableFile(java.nio.file.Path entry, Path path) throws IOException {
        super(
                Files.size(entry),
                Files.isDirectory(entry),
                1,
                0,
                Files.getLastModifiedTime(entry).toMillis(),
                path);
    }

    /** Returns whether a path may have lost characters on its way from or to the operating system. */
    static boolean isLossy(Path path) {
        String text = path.toUri().getPath();
        return text.indexOf(REPLACEMENT) >= 0 || !NAMES.newEncoder().canEncode(text);
    }

    /** Returns why a path cannot be opened, and what to do. */
    public static String reason(Path path) {
        String remedy =
                NAMES.equals(StandardCharsets.UTF_8) ? "rename it" : "start Spark with LC_ALL=C.UTF-8, or rename it";
        return "the name %s is not %s, the encoding of this JVM's locale (%s)"
                .formatted(path.toUri().getPath(), NAMES, remedy);
    }
}
