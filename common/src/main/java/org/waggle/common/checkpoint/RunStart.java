package org.waggle.common.checkpoint;

import java.util.List;
import java.util.stream.Stream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.waggle.common.failure.RunException;
import org.waggle.common.message.Term;
import org.waggle.common.storage.Storage;

/**
 * What a new run writes into its folder before its recipe. A user's own files may have the same names, such as
 * {@code data}, so they count as the run's only while a mark says that a start found none of them.
 */
public record RunStart(Storage storage, RunFolder folder) {
    private static final String MANIFEST = "manifest.json";

    /** Claims the folder, and deletes what an interrupted start has left in it. */
    void begin() {
        boolean wasInterrupted = storage.exists(markFile()) || holdsServersSnapshot();
        if (!entries(folder.root())
                .allMatch(entry -> isAmong(entry, folder.lease(), folder.log(), folder.warnings())
                        || (isWritten(entry)
                                && (wasInterrupted || storage.list(entry).isEmpty())))) {
            throw RunException.input(
                    "Cannot start in %s: it is not empty (choose another %s)", folder.root(), Term.RUN_FOLDER.of());
        }
        mark();
        deleteWritten();
    }

    /** Claims the folder, with any data that it holds. */
    public void mark() {
        storage.makeFolder(folder.root());
        storage.replace(markFile(), new byte[0]);
    }

    void end() {
        storage.delete(markFile());
    }

    /** Undoes a start that has failed. It gives up the folder, into which the user may then put files. */
    public void discard() {
        if (storage.exists(markFile())) {
            deleteWritten();
            end();
        }
    }

    private void deleteWritten() {
        entries(folder.root()).filter(this::isWritten).forEach(storage::delete);
    }

    /**
     * Claims the folder of a run whose server ended during its start, which an earlier release did not mark.
     *
     * @param submitted in epoch milliseconds; an older file is a user's, whatever its name
     */
    public void markInterrupted(long submitted) {
        if (holdsOnlySnapshots()
                && entries(folder.root())
                        .filter(this::isWritten)
                        .flatMap(this::files)
                        .allMatch(file -> file.getModificationTime() >= submitted)) {
            mark();
        }
    }

    /** A server of an earlier release left no mark, and the orders that it was preparing must still run. */
    private boolean holdsServersSnapshot() {
        return storage.exists(folder.log())
                && storage.exists(new Path(folder.data(), MANIFEST))
                && holdsOnlySnapshots();
    }

    /** Whether a start has begun to write data, and no file among them is a user's. */
    private boolean holdsOnlySnapshots() {
        List<String> names = entries(folder.root())
                .filter(entry ->
                        entry.getName().startsWith(folder.data().getName()) && !isAmong(entry, folder.tables()))
                .flatMap(this::files)
                .map(file -> file.getPath().getName())
                .filter(name -> !name.startsWith(".") && !name.equals(MANIFEST))
                .toList();
        return (!names.isEmpty() || storage.exists(folder.tables()))
                && names.stream().allMatch(name -> name.matches("(train|held-out)-\\d{5}(_\\d{5})?\\.parquet"));
    }

    private Stream<FileStatus> files(Path entry) {
        return storage.list(entry).stream()
                .flatMap(found -> found.isDirectory() ? files(found.getPath()) : Stream.of(found));
    }

    private boolean isWritten(Path entry) {
        return isAmong(entry, folder.data(), folder.code(), folder.paths(), folder.scoredToken())
                || entry.getName().startsWith(folder.data("").getName());
    }

    private static boolean isAmong(Path entry, Path... paths) {
        return Stream.of(paths).anyMatch(path -> path.getName().equals(entry.getName()));
    }

    private Stream<Path> entries(Path parent) {
        return storage.list(parent).stream()
                .map(FileStatus::getPath)
                .filter(entry -> !entry.getName().startsWith("."));
    }

    private Path markFile() {
        return new Path(folder.root(), ".starting");
    }
}
