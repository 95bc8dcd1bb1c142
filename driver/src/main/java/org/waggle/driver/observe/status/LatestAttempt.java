package org.waggle.driver.observe.status;

import java.io.IOException;
import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.apache.hadoop.fs.Path;
import org.slf4j.LoggerFactory;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.OneLine;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Json;
import org.waggle.common.storage.Storage;

/**
 * What the latest driver of a run has said about it. A run resumes without it.
 *
 * @param steps the planned number, or 0 if it is not known
 * @param message why the run has ended early, or which trial it trains; otherwise empty
 * @param user whom the driver runs as
 * @param changed when this was written, in epoch milliseconds
 */
public record LatestAttempt(RunState state, int steps, String message, String user, long changed) {
    /** The name of its file in the run's folder. */
    public static final String FILE = ".waggle-attempt.json";

    /** Does a run's work, and records how it ends. {@code steps} gives the planned number as far as it is known. */
    public static <R> R during(Storage storage, RunFolder folder, IntSupplier steps, Supplier<R> work) {
        R result = running(storage, folder, steps, work);
        record(storage, folder, RunState.FINISHED, steps.getAsInt(), "");
        return result;
    }

    /** As {@link #during}, for work after which the run goes on. */
    public static <R> R running(Storage storage, RunFolder folder, IntSupplier steps, Supplier<R> work) {
        record(storage, folder, RunState.RUNNING, steps.getAsInt(), "");
        try {
            return work.get();
        } catch (Exception e) {
            // Includes checked exceptions, which Scala does not declare.
            RunException known =
                    RunException.in(e).orElseGet(() -> new RunException(FailureKind.INTERNAL, OneLine.ofRoot(e)));
            if (known.kind() != FailureKind.FENCED) {
                RunState state = known.kind() == FailureKind.STOPPED ? RunState.STOPPED : RunState.FAILED;
                record(storage, folder, state, steps.getAsInt(), String.valueOf(known.getMessage()));
            }
            throw e;
        }
    }

    /** Records a run's state. A failure to do so, as on a full disk, must not hide the run's own. */
    public static void record(Storage storage, RunFolder folder, RunState state, int steps, String message) {
        LatestAttempt attempt = new LatestAttempt(
                state, Math.max(0, steps), message, System.getProperty("user.name", ""), System.currentTimeMillis());
        try {
            storage.replace(new Path(folder.root(), FILE), Json.page(attempt));
        } catch (RunException e) {
            LoggerFactory.getLogger(LatestAttempt.class).debug("Cannot record the run's state", e);
        }
    }

    /** Returns the record; empty if there is none, or it is damaged. */
    public static Optional<LatestAttempt> read(Storage storage, RunFolder folder) {
        Path file = new Path(folder.root(), FILE);
        try {
            return storage.exists(file)
                    ? Optional.of(Json.as(Json.parse(storage.read(file)), LatestAttempt.class))
                    : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
