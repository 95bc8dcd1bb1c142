package org.waggle.common.swarm;

import java.util.List;
import java.util.Optional;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.waggle.common.data.RejectedException;
import org.waggle.common.data.Rejection;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Storage;

/** Reads a swarm's folder. An unreadable entry does not affect the others; only an unreachable root is an error. */
record SwarmFiles(Storage storage, Path root) {
    /**
     * Maximum entries read per folder listing. For scale, 10,000 peers that each publish every five seconds put about
     * 600 files in a leaf folder.
     */
    static final int MAX_NAMES = 4096;

    /**
     * Lists up to {@link #MAX_NAMES} entries of a folder; empty if it is missing or unreadable.
     *
     * @throws RunException if the swarm's folder can't be reached
     */
    List<FileStatus> list(Path folder) {
        try {
            return storage.listSome(folder, MAX_NAMES);
        } catch (RunException e) {
            requireReachable(folder, e);
            return List.of();
        }
    }

    /**
     * Reads up to {@code max} bytes of a file. Returns empty if it is missing, empty or a pipe, which would block
     * forever.
     *
     * @throws RejectedException if the file is unreadable
     * @throws RunException if the swarm's folder can't be reached
     */
    Optional<byte[]> read(Path file, int max) throws RejectedException {
        try {
            return storage.length(file) > 0 ? Optional.of(storage.read(file, max)) : Optional.empty();
        } catch (RunException e) {
            if (e.kind() == FailureKind.INPUT) {
                return Optional.empty();
            }
            requireReachable(file, e);
            throw new RejectedException(Rejection.UNREADABLE, String.valueOf(e.getMessage()));
        }
    }

    private void requireReachable(Path path, RunException why) {
        if (path.equals(root)) {
            throw why;
        }
        storage.exists(root);
    }
}
