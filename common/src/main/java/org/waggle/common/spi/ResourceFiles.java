package org.waggle.common.spi;

import java.nio.file.Path;
import java.util.List;
import org.waggle.common.storage.ReceivedFiles;
import org.waggle.common.storage.UserEnvironment;

/** Finds the files that components declare as {@link Resource.Kind#FILE} or in a {@link Resource.Kind#COMMAND}. */
public final class ResourceFiles {
    private ResourceFiles() {}

    /**
     * Returns where this process reads a declared file or folder: at the path as written if that exists here, else at
     * the driver's absolute path, else in the copy that the driver has sent. If there is none, returns the path as
     * written. A relative path follows Python's {@code os.chdir}. It lists a folder, so call it once and not for each
     * completion.
     *
     * @param value the key's value
     * @throws org.waggle.common.failure.RunException if the copy cannot be unpacked
     */
    public static Path locate(String value) {
        return ReceivedFiles.ofProcess().locate(value).orElseGet(() -> local(value));
    }

    private static Path local(String value) {
        Path written = Path.of(value);
        Path resolved = UserEnvironment.current().file(value).toPath();
        return resolved.equals(written.toAbsolutePath()) ? written : resolved;
    }

    /**
     * Returns a command line in which each declared file's path is {@linkplain #locate resolved} for this process.
     * Other arguments are unchanged.
     */
    public static List<String> command(List<String> words) {
        return words.stream()
                .map(word -> ReceivedFiles.ofProcess()
                        .locate(word)
                        .map(Path::toString)
                        .orElse(word))
                .toList();
    }
}
