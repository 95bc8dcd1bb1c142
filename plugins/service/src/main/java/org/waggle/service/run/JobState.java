package org.waggle.service.run;

import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Storage;
import org.waggle.driver.observe.status.RunState;
import org.waggle.driver.observe.status.Submission;
import org.waggle.service.store.RunLog;

/** Tells a job's record, its log and its callers how far it has come. An unrecorded job has only callers. */
final class JobState {
    private final RunService service;
    private final Storage storage;
    private final Job job;
    private final @Nullable Submission submission;
    private final Optional<FinishedRun> finished;
    private final RunLog log;

    /** {@code finished} is the run that the job resumes, if that had finished. */
    JobState(
            RunService service,
            Storage storage,
            Job job,
            @Nullable Submission submission,
            Optional<FinishedRun> finished) {
        this.service = service;
        this.storage = storage;
        this.job = job;
        this.submission = submission;
        this.finished = finished;
        this.log = new RunLog(storage, job.folder());
        if (submission != null) {
            job.output().copyTo(log::append);
        }
    }

    boolean isRecorded() {
        return submission != null;
    }

    void enter(RunState state, String message) {
        if (submission != null) {
            service.records().put(storage, job.folder(), submission.in(state, message));
        }
    }

    /** Says why the job waits. */
    void queue(String reason) {
        enter(RunState.QUEUED, reason);
        job.console().info(reason);
    }

    void succeed(String result) {
        end(RunState.FINISHED, result);
        job.succeed(result);
    }

    /** Leaves the record as it is for the next server, and keeps the turn, so that no other run starts. */
    void abandon(Throwable cause) {
        closeLog("The server is stopping");
        job.fail(
                submission == null
                        ? cause
                        : RunException.input(
                                "The server is stopping. %s", InterruptedRuns.advice(submission, job.folder())));
    }

    void fail(Throwable cause, UnaryOperator<String> words) {
        if (submission == null) {
            service.remove(job);
            job.fail(FailureMessages.known(cause, words)
                    .<Throwable>map(text -> new RunException(FailureKind.INPUT, text))
                    .orElse(cause));
            return;
        }
        RunState state = job.stoppedAs().orElse(RunState.FAILED);
        String message = (state == RunState.STOPPED ? "The run's client has gone away. " : "")
                + FailureMessages.of(cause, words);
        if (cause instanceof RunException known && known.kind() == FailureKind.FENCED) {
            // The folder is another driver's.
            closeLog("");
            service.records().forget(job.folder());
            service.remove(job);
        } else {
            end(state, message);
        }
        job.fail(new RunException(FailureKind.INPUT, message));
    }

    private void end(RunState state, String message) {
        closeLog(message);
        Optional<FinishedRun> unchanged = Optional.empty();
        try {
            unchanged = finished.filter(run -> run.hasSameLength(storage));
            if (submission != null) {
                StoredOrder.delete(storage, job.folder());
            }
        } catch (RuntimeException e) {
            LoggerFactory.getLogger(JobState.class).warn("Cannot tidy {}: {}", job.folder(), e.getMessage());
        }
        // A client that sees the new state may resume the run at once.
        synchronized (service) {
            unchanged
                    .map(FinishedRun::submission)
                    .ifPresentOrElse(
                            before -> service.records()
                                    .put(storage, job.folder(), before.in(before.state(), before.message())),
                            () -> enter(state, message));
            service.remove(job);
        }
    }

    private void closeLog(String lastWords) {
        if (submission != null) {
            job.output().copyTo(text -> {});
            log.append(lastWords);
            log.close();
        }
    }
}
