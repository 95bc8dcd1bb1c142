package org.waggle.driver.dataset.reader;

import java.io.InputStream;
import java.util.OptionalLong;
import org.apache.hadoop.fs.Path;
import org.waggle.common.storage.Storage;

/** Finds overlong lines in constant memory, so that a file can be checked before a reader loads whole lines. */
public final class LongLines {
    private LongLines() {}

    /** Returns the one-based number of the first line longer than {@code maxBytes}. The file may be compressed. */
    public static OptionalLong first(Storage storage, Path file, long maxBytes) {
        return Storage.reading(file, () -> {
            try (InputStream in = new PackedFile(storage, file).open()) {
                byte[] buffer = new byte[1 << 16];
                long line = 1;
                long length = 0;
                for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
                    for (int i = 0; i < read; i++) {
                        line += buffer[i] == '\n' ? 1 : 0;
                        length = buffer[i] == '\n' || buffer[i] == '\r' ? 0 : length + 1;
                        if (length > maxBytes) {
                            return OptionalLong.of(line);
                        }
                    }
                }
                return OptionalLong.empty();
            }
        });
    }
}
