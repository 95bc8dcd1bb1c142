package org.waggle.service.run;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.apache.hadoop.util.ShutdownHookManager;
import org.apache.spark.sql.SparkSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.waggle.common.checkpoint.Lease;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Json;
import org.waggle.common.storage.Storage;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.spark.SparkSessions;
import org.waggle.driver.table.TableEvaluation;
import org.waggle.driver.table.TableTraining;
import org.waggle.driver.table.TableViews;

/**
 * Takes a job through its states, on the job's own thread. A new run is prepared while others train, so that by the
 * time it is queued, its folder has all that a restarted server needs.
 *
 * @param submission null for a job that is not recorded
 * @param finished the run that the job resumes, if that had finished
 */
record JobRunner(
        RunService service,
        SparkSession spark,
        Order order,
        Job job,
        @Nullable Submission submission,
        Optional<FinishedRun> finished) {
    private static final Logger LOG = LoggerFactory.getLogger(JobRunner.class);

    void run() {
        try {
            String result = SparkSessions.within(spark, this::work);
            end(RunState.FINISHED, result);
            job.succeed(result);
        } catch (Throwable e) {
            job.fail(failed(e));
        }
    }

    private String work() {
        String folder = job.folder().toString();
        TableTraining training = new TableTraining("{}", order.overrides(), folder);
        try (TableViews views = new TableViews(spark)) {
            order.views().forEach(views::add);
            TableTraining complete = order.table() == null ? training : training.on(order.table(), views);
            return switch (order.kind()) {
                case TRAIN -> train(complete);
                case RESUME, RECOVER -> resume(folder);
                case EVALUATE -> evaluate(complete);
            };
        }
    }

    private String train(TableTraining training) {
        service.preparing().await(job);
        if (submission != null) {
            Uploads.store(storage(), job.folder(), order.overrides());
        }
        Supplier<String> prepared = training.prepare(spark, job.console(), job.stop(), job.steps());
        awaitTurn();
        return prepared.get();
    }

    private String resume(String folder) {
        awaitTurn();
        Uploads.restore(storage(), job.folder());
        if (order.kind() == Order.Kind.RECOVER) {
            Lease.Pause pause = time -> {
                job.stop().check();
                LockSupport.parkNanos(time.toNanos());
            };
            Lease.inherit(storage(), new RunFolder(job.folder()).lease(), job.console(), pause)
                    .close();
        }
        return TableTraining.resume(spark, folder, order.overrides(), job.console(), job.stop(), job.steps());
    }

    private String evaluate(TableTraining training) {
        awaitTurn();
        TableEvaluation evaluation =
                new TableEvaluation(training, order.folder().isEmpty() ? null : order.folder());
        return Json.line(Map.of(
                "tokens", evaluation.trainedTokens(spark),
                "means", job.steps().script().attached(() -> evaluation.in(spark, job.stop()))));
    }

    /** A run plans with all of the cluster's memory, so runs take turns. */
    private void awaitTurn() {
        int ahead = service.training().join(job);
        service.preparing().leave(job);
        if (ahead > 0) {
            record(RunState.QUEUED, "");
            job.console().info("queued behind %d %s".formatted(ahead, ahead == 1 ? "run" : "runs"));
        }
        service.training().await(job);
        record(RunState.RUNNING, "");
    }

    /** Records a failure, and returns it in the form that callers get. */
    private Throwable failed(Throwable failure) {
        // A stop cancels Spark's jobs, which fail with exceptions of their own.
        Throwable cause = job.stop().isAborting() && !(failure instanceof RunException)
                ? new RunException(FailureKind.STOPPED, "Stopped", failure)
                : failure;
        if (job.stoppedAs().isEmpty() && isDriverEnding()) {
            // The record stays as it is for the next server, and so does the turn, so that no other run starts.
            return submission == null
                    ? cause
                    : RunException.input("The server is stopping. %s", submission.afterRestart(job.folder()));
        }
        Optional<String> worded =
                FailureMessages.known(cause, order.words(false).withoutKeywords());
        if (submission == null) {
            service.remove(job);
            return worded.<Throwable>map(text -> new RunException(FailureKind.INPUT, text))
                    .orElse(cause);
        }
        RunState state = job.stoppedAs().orElse(RunState.FAILED);
        String message = (state == RunState.STOPPED ? "The run's client has gone away. " : "")
                + worded.orElseGet(() -> FailureMessages.of(cause));
        if (cause instanceof RunException known && known.kind() == FailureKind.FENCED) {
            service.remove(job); // The folder is another driver's.
        } else {
            end(state, message);
        }
        return RunException.input("%s", message);
    }

    /** Apart from clients, only SIGTERM requests a stop. */
    private boolean isDriverEnding() {
        return job.stop().isRequested()
                || spark.sparkContext().isStopped()
                || ShutdownHookManager.get().isShutdownInProgress();
    }

    private void end(RunState state, String message) {
        // A client that sees the new state may resume the run at once.
        synchronized (service) {
            try {
                finished.filter(run -> run.isUnchanged(storage()))
                        .ifPresentOrElse(run -> run.restore(storage()), () -> record(state, message));
            } catch (RuntimeException e) {
                LOG.warn("Cannot record that {} is {}: {}", job.folder(), state, e.getMessage());
            }
            service.remove(job);
        }
    }

    private void record(RunState state, String message) {
        if (submission != null) {
            submission.in(state, message).write(storage(), job.folder());
        }
    }

    private Storage storage() {
        return HadoopSettings.storage(spark);
    }
}
