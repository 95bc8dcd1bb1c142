package org.waggle.driver.observe.status;

import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.waggle.common.checkpoint.Lease;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.checkpoint.StoredRun;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Storage;

/**
 * A folder of runs. A run's id is its name there. A run elsewhere has its path as its id, and belongs to the folder if
 * a file in {@code .links} holds this path.
 *
 * @param root absolute
 */
public record RunCatalog(Storage storage, Path root) {
    /** Reaches the runs of a series or a comparison in the folder. */
    private static final int DEPTH = 4;

    /** Returns a path as users write it: absolute, and without a scheme if local paths need none. */
    public static String plain(Configuration hadoop, Path path) {
        return hadoop.get("fs.defaultFS", "file:").startsWith("file:")
                ? path.toString().replaceFirst("^file:", "")
                : path.toString();
    }

    /** Returns a run's name, or else its path from the parent folder, or else its URI, with any later generation. */
    public String id(Path folder, int generation) {
        String home = root.getParent() + "/";
        String path = folder.toString().startsWith(home)
                ? "./" + folder.toString().substring(home.length())
                : folder.toString();
        return (root.equals(folder.getParent()) ? folder.getName() : path) + (generation > 1 ? "@" + generation : "");
    }

    /** Returns the file that holds the path of a run that is elsewhere. */
    public Path link(Path folder) {
        return new Path(
                root, ".links/" + UUID.nameUUIDFromBytes(folder.toString().getBytes(StandardCharsets.UTF_8)));
    }

    /** Returns the folders that are directly inside or linked, whether or not they hold runs. */
    public List<Path> folders() {
        Stream<Path> linked = storage.list(link(root).getParent()).stream()
                .map(FileStatus::getPath)
                .filter(link -> !Storage.isTemporary(link))
                .map(link -> new Path(new String(storage.read(link), StandardCharsets.UTF_8)));
        return Stream.concat(inside(root), linked).toList();
    }

    private Stream<Path> inside(Path folder) {
        return storage.list(folder).stream().filter(FileStatus::isDirectory).map(FileStatus::getPath);
    }

    /**
     * Returns the runs in and below the folder, oldest first.
     *
     * @throws RunException if there is no such folder
     */
    public List<RunStatus> runs() {
        if (!storage.exists(root)) {
            throw RunException.input("Cannot read %s: there is no such folder", root);
        }
        return (storage.exists(new RunFolder(root).recipe()) ? List.of(root) : folders())
                .stream()
                        .flatMap(folder -> runs(folder, DEPTH))
                        .distinct()
                        .sorted(Comparator.comparingLong(RunStatus::submitted))
                        .toList();
    }

    private Stream<RunStatus> runs(Path folder, int depth) {
        try {
            if (Submission.isIn(storage, folder) || storage.exists(new RunFolder(folder).recipe())) {
                return Stream.of(status(folder));
            }
            return depth == 1 || folder.getName().startsWith(".")
                    ? Stream.empty()
                    : inside(folder).flatMap(below -> runs(below, depth - 1));
        } catch (RunException e) {
            return Stream.of(unreadable(folder, e));
        }
    }

    /** Returns the row of a run whose files are damaged or out of reach. */
    public RunStatus unreadable(Path folder, RunException failure) {
        return new RunStatus(
                id(folder, 1),
                1,
                null,
                0,
                plain(storage.configuration(), folder),
                String.valueOf(failure.getMessage()),
                Labels.NONE,
                RunProgress.NONE);
    }

    /** Returns a run's status by its files. Of its server and its latest driver, the one that wrote last is right. */
    public RunStatus status(Path folder) {
        RunFolder run = new RunFolder(folder);
        Optional<LatestAttempt> attempt = LatestAttempt.read(storage, run);
        Submission stored =
                Submission.isIn(storage, folder) ? Submission.read(storage, folder) : unsubmitted(run, attempt);
        RunStatus status = status(
                folder,
                attempt.filter(latest -> latest.changed() > stored.changed())
                        .map(latest -> stored.in(latest.state(), latest.message()))
                        .orElse(stored));
        if (status.state() != RunState.RUNNING || Lease.isHeld(storage, run.lease())) {
            return status;
        }
        boolean isComplete = attempt.isEmpty()
                && new StoredRun(storage, run)
                        .hasFinishedUnrecorded(
                                status.progress().step() >= status.progress().steps());
        return status.in(isComplete ? RunState.FINISHED : RunState.STOPPED, "");
    }

    private Submission unsubmitted(RunFolder run, Optional<LatestAttempt> attempt) {
        Labels labels = new Labels(attempt.map(LatestAttempt::user).orElse(""), List.of(), 0);
        long created = storage.writtenMillis(run.recipe()).orElse(0);
        return new Submission(RunState.RUNNING, created, 0, "", List.of(), List.of(), List.of(), labels, 1);
    }

    /** Returns the status of a run whose state the caller knows. */
    public RunStatus status(Path folder, Submission known) {
        return new RunStatus(
                id(folder, known.generation()),
                known.generation(),
                known.state(),
                known.submitted(),
                plain(storage.configuration(), folder),
                known.state() == RunState.FINISHED ? "" : known.message(),
                known.labels(),
                RunProgress.of(storage, new RunFolder(folder)));
    }
}
