package org.waggle.service.run;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import org.apache.hadoop.fs.Path;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Storage;
import org.waggle.driver.observe.status.LatestAttempt;
import org.waggle.driver.observe.status.RunCatalog;
import org.waggle.driver.observe.status.RunState;
import org.waggle.driver.observe.status.RunStatus;
import org.waggle.driver.observe.status.Submission;
import org.waggle.executor.call.guard.Background;
import org.waggle.service.store.RunDirectory;
import org.waggle.service.store.RunLog;

/** Answers questions about a service's recorded runs, with one caller's credentials. */
public final class RunQueries {
    /** An object store takes tens of milliseconds for each run. */
    private static final ExecutorService READERS = Background.pool("waggle-run-list", 32);

    private static final int LOG_PORTION = 1 << 20;

    private final RunService service;
    private final Storage storage;
    private final RunDirectory directory;
    private final RunCatalog catalog;
    private final Map<Path, Ended> ended;

    /** The status of a run that has ended, with the times at which its server and its driver last wrote. */
    record Ended(List<OptionalLong> times, RunStatus status) {}

    RunQueries(RunService service, Storage storage, Map<Path, Ended> ended) {
        this.service = service;
        this.storage = storage;
        this.directory = service.directory();
        this.catalog = new RunCatalog(storage, directory.catalog().root());
        this.ended = ended;
    }

    /** Returns the runs, oldest first. */
    public List<RunStatus> list() {
        List<Path> folders = directory.catalog().folders();
        ended.keySet().retainAll(Set.copyOf(folders));
        List<Future<Optional<RunStatus>>> rows = folders.stream()
                .map(folder -> READERS.submit(() -> listed(folder)))
                .toList();
        return rows.stream()
                .flatMap(row -> Background.await(row).stream())
                .sorted(Comparator.comparingLong(RunStatus::submitted))
                .toList();
    }

    private Optional<RunStatus> listed(Path folder) {
        try {
            if (service.records().live(folder).isPresent()) {
                return Optional.of(status(folder));
            }
            OptionalLong recorded = storage.writtenMillis(new Path(folder, Submission.FILE));
            if (recorded.isEmpty()) {
                return Optional.empty();
            }
            List<OptionalLong> times = List.of(recorded, storage.writtenMillis(new Path(folder, LatestAttempt.FILE)));
            Ended known = ended.get(folder);
            RunStatus status = known != null && known.times().equals(times) ? known.status() : status(folder);
            if (!status.goesOn()) {
                ended.put(folder, new Ended(times, status));
            }
            return Optional.of(status);
        } catch (RunException e) {
            return Optional.of(catalog.unreadable(folder, e));
        }
    }

    /** Returns the folder of a run's id or path, or throws a {@code RunException}. */
    public Path find(String id) {
        return directory.find(storage, id);
    }

    boolean has(Path folder) {
        return Submission.isIn(storage, folder);
    }

    boolean isActive(Path folder) {
        return service.records()
                .live(folder)
                .filter(run -> !run.state().hasEnded())
                .isPresent();
    }

    /** Returns the status of the run in a folder. */
    public RunStatus status(Path folder) {
        return live(folder).orElseGet(() -> {
            RunStatus stored = catalog.status(folder);
            if (!stored.goesOn() || stored.state() == RunState.RUNNING) {
                return stored;
            }
            // It may have been submitted since the first look.
            return live(folder)
                    .orElseGet(() -> stored.in(
                            RunState.STOPPED,
                            "Another driver started the run. If that has ended, continue with waggle.resume(\"%s\")"
                                    .formatted(Storage.shown(folder))));
        });
    }

    private Optional<RunStatus> live(Path folder) {
        return service.records()
                .live(folder)
                .map(submission -> catalog.status(folder, submission))
                .map(run -> run.message().isEmpty() ? explained(run, folder) : run);
    }

    /** Adds why a queued run waits, or what a running one does. */
    private RunStatus explained(RunStatus run, Path folder) {
        if (run.state() == RunState.QUEUED) {
            return run.in(RunState.QUEUED, service.pause());
        }
        return run.state() == RunState.RUNNING ? run.in(RunState.RUNNING, trial(folder)) : run;
    }

    /** Says which trial a running run trains; empty unless it is tuning. */
    private String trial(Path folder) {
        return LatestAttempt.read(storage, new RunFolder(folder))
                .filter(attempt -> attempt.state() == RunState.RUNNING)
                .map(LatestAttempt::message)
                .orElse("");
    }

    /** Returns the next lines of a run's log. They are the last if the run has ended, and the log has no more. */
    public JobOutput.Portion log(Path folder, int offset) {
        boolean mayGrow = isActive(folder);
        String log = RunLog.read(storage, folder);
        int from = Math.min(offset, log.length());
        int to = log.length() - from > LOG_PORTION ? log.indexOf('\n', from + LOG_PORTION) + 1 : log.length();
        return new JobOutput.Portion(log.substring(from, to), to, !mayGrow && to == log.length());
    }
}
