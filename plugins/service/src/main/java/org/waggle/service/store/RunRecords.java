package org.waggle.service.store;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.hadoop.fs.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Storage;
import org.waggle.driver.observe.status.RunState;
import org.waggle.driver.observe.status.Submission;

/**
 * Writes the records of a server's runs. Memory has those of the runs that have not ended, and those that a full disk
 * has refused, which are written as soon as there is room.
 */
public final class RunRecords {
    private static final Logger LOG = LoggerFactory.getLogger(RunRecords.class);

    private final Map<Path, Submission> live = new ConcurrentHashMap<>();

    /** Returns a run's record, unless only its file has it. */
    public Optional<Submission> live(Path folder) {
        return Optional.ofNullable(live.get(folder));
    }

    /** Returns a run's record from memory or from its file. */
    public Optional<Submission> find(Storage storage, Path folder) {
        return live(folder)
                .or(() -> Optional.of(folder)
                        .filter(any -> Submission.isIn(storage, folder))
                        .map(any -> Submission.read(storage, folder)));
    }

    /** Records a job that starts, or throws a {@code RunException}, since a restart would lose it. */
    public synchronized void begin(Storage storage, Path folder, Submission submission) {
        Optional<Submission> before = live(folder);
        live.put(folder, submission);
        try {
            submission.write(storage, folder);
        } catch (RunException e) {
            before.ifPresentOrElse(earlier -> live.put(folder, earlier), () -> forget(folder));
            throw e;
        }
    }

    /** Records a change of state. It never fails. */
    public synchronized void put(Storage storage, Path folder, Submission submission) {
        String reason =
                submission.message().lines().findFirst().map(": "::concat).orElse("");
        LOG.info(
                "{} is {}{}",
                Storage.shown(folder),
                submission.state(),
                submission.state() == RunState.FINISHED ? "" : reason);
        write(storage, folder, submission);
    }

    private void write(Storage storage, Path folder, Submission submission) {
        try {
            submission.write(storage, folder);
            live.compute(folder, (same, before) -> submission.state().hasEnded() ? null : submission);
        } catch (RuntimeException e) {
            if (!submission.equals(live.put(folder, submission))) {
                LOG.warn("Cannot record the state of {} yet: {}", Storage.shown(folder), e.getMessage());
            }
            CompletableFuture.delayedExecutor(2, TimeUnit.SECONDS).execute(() -> retry(storage, folder, submission));
        }
    }

    private synchronized void retry(Storage storage, Path folder, Submission submission) {
        if (submission.equals(live.get(folder))) {
            write(storage, folder, submission);
        }
    }

    /** Drops a run that was deleted, or that another driver has taken. */
    public synchronized void forget(Path folder) {
        live.remove(folder);
    }
}
