package org.waggle.executor.host.hub;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/**
 * Describes a file of a snapshot in the driver's cache, so that an executor can recognize a copy of it.
 *
 * @param name its path within the snapshot
 * @param writtenMillis its modification time in epoch milliseconds
 * @param checksum its CRC-32C
 */
public record SnapshotFile(String name, long bytes, long writtenMillis, long checksum) {
    private static final int BUFFER_BYTES = 1 << 20;

    /** Reads a file of a snapshot folder. */
    public static SnapshotFile read(Path snapshot, String name) throws IOException {
        Path file = snapshot.resolve(name);
        return new SnapshotFile(name, Files.size(file), file.toFile().lastModified(), checksum(file));
    }

    /** Returns whether a folder holds this very file, as on a shared disk, going by its size and modification time. */
    public boolean isUnchangedIn(Path snapshot) {
        Path file = snapshot.resolve(name);
        return hasSameSize(file) && file.toFile().lastModified() == writtenMillis;
    }

    /** Returns whether a file has the same contents; false if it cannot be read. */
    boolean matches(Path file) {
        try {
            return hasSameSize(file) && checksum(file) == checksum;
        } catch (IOException e) {
            return false;
        }
    }

    private boolean hasSameSize(Path file) {
        return Files.isReadable(file) && file.toFile().length() == bytes;
    }

    private static long checksum(Path file) throws IOException {
        CRC32C sum = new CRC32C();
        byte[] buffer = new byte[BUFFER_BYTES];
        try (InputStream in = Files.newInputStream(file)) {
            for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
                sum.update(buffer, 0, read);
            }
        }
        return sum.getValue();
    }
}
