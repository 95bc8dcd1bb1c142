package org.waggle.service.run;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.util.ShutdownHookManager;
import org.apache.spark.sql.SparkSession;
import org.waggle.common.checkpoint.Lease;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Json;
import org.waggle.common.storage.Storage;
import org.waggle.driver.cli.option.RecipeText;
import org.waggle.driver.observe.metrics.NumberText;
import org.waggle.driver.observe.status.RunState;
import org.waggle.driver.run.Resumption;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.spark.SparkSessions;
import org.waggle.driver.table.TableEvaluation;
import org.waggle.driver.table.TableTraining;
import org.waggle.driver.table.TableViews;
import org.waggle.service.store.Artifacts;
import org.waggle.service.store.Uploads;

/**
 * Does a job's work, on the job's own thread. A new run is prepared while others train, so that by the time it is
 * queued, its folder has all that a restarted server needs.
 */
final class JobRunner {
    private final RunService service;
    private final SparkSession spark;
    private final Storage storage;
    private final Order order;
    private final Turns.Place place;
    private final Job job;
    private final JobState state;
    private final DiskPause disk;
    private final boolean isNew;
    private volatile List<Path> models = List.of();

    /** Takes the job's place in line at once, so that the order of jobs does not depend on their threads. */
    JobRunner(RunService service, SparkSession spark, Order order, Turns.Place place, JobState state) {
        this.service = service;
        this.spark = spark;
        this.storage = HadoopSettings.storage(spark);
        this.order = order;
        this.place = place;
        this.job = place.job();
        this.state = state;
        this.disk = new DiskPause(storage, job);
        this.isNew = order.kind() == Order.Kind.TRAIN || (order.kind() == Order.Kind.RECOVER && !isPrepared());
        (isNew ? service.preparing() : service.training()).join(place);
    }

    Turns.Place place() {
        return place;
    }

    /** Returns why the job holds up the queue; empty if it does not. */
    String pause() {
        return disk.reason();
    }

    /** Returns the folders of the models that a new run names. */
    List<Path> models() {
        return models;
    }

    Stream<String> uploads() {
        return Stream.concat(
                order.uploads(), state.isRecorded() ? Uploads.ofRun(storage, job.folder()) : Stream.empty());
    }

    void run() {
        try {
            state.succeed(SparkSessions.within(spark, this::work));
        } catch (Throwable e) {
            // A stop cancels Spark's jobs, which fail with exceptions of their own.
            Throwable cause = job.stop().isAborting() && !(e instanceof RunException)
                    ? new RunException(FailureKind.STOPPED, "Stopped", e)
                    : e;
            job.clearPreemption();
            // Apart from clients, only SIGTERM requests a stop.
            if (job.stoppedAs().isEmpty() && (job.stop().isRequested() || isDriverEnding())) {
                state.abandon(cause);
            } else {
                state.fail(cause, order.errorWords());
            }
        }
    }

    private boolean isDriverEnding() {
        return spark.sparkContext().isStopped() || ShutdownHookManager.get().isShutdownInProgress();
    }

    /** A recorded run goes on after it has given way to another, or met a full disk. */
    private String work() {
        boolean hasPrepared = !isNew;
        boolean mustChooseInputs = order.kind() == Order.Kind.RESUME;
        while (true) {
            try (TableViews views = new TableViews(spark)) {
                if (order.kind() == Order.Kind.EVALUATE) {
                    return evaluate(training(order, views));
                }
                if (!disk.reason().isEmpty()) {
                    state.queue(disk.reason());
                    disk.await();
                }
                keepClientFiles();
                if (mustChooseInputs) {
                    new Resumption(storage, RunFolder.open(storage, job.folder()), order.overrides())
                            .requireChosenInputs(job.console());
                    mustChooseInputs = false;
                }
                order.views().forEach(views::add);
                Supplier<String> training = hasPrepared ? this::resume : prepare(views);
                hasPrepared = true;
                awaitTurn();
                return training.get();
            } catch (Exception e) {
                // Includes checked exceptions, which Scala does not declare.
                if (!state.isRecorded() || isDriverEnding() || !goesOnAfter(e)) {
                    throw e;
                }
            }
        }
    }

    private boolean goesOnAfter(Exception failure) {
        job.stop().release();
        if (service.training().giveWay(place)) {
            job.console().info("gave way to a run of higher priority");
            return true;
        }
        return !job.stop().isRequested() && disk.beginsWith(failure);
    }

    private void keepClientFiles() {
        if (state.isRecorded()) {
            Uploads.store(storage, job.folder(), order.overrides());
            Uploads.restore(storage, job.folder());
            Artifacts artifacts = new Artifacts(spark, job.folder());
            artifacts.store();
            artifacts.offer();
        }
    }

    /** Returns the training of a new run, once the runs that train its models have finished. */
    private Supplier<String> prepare(TableViews views) {
        StoredOrder stored = new StoredOrder(spark, job.folder());
        Order own = order.kind() == Order.Kind.RECOVER ? stored.read() : order;
        own.warnings().forEach(warning -> job.console().record(warning, 0));
        TableTraining training = training(own, views);
        models = RecipeValues.modelFolders(
                storage, new RecipeValues(spark, own.recipeIn(job.folder()), training.overrides()).all());
        ModelRuns sources = new ModelRuns(service.queries(storage), job, models);
        Optional<String> awaited = sources.unfinished();
        // Other runs take their snapshot of a table now, so a second copy would only slow them down.
        if (state.isRecorded() && order.kind() == Order.Kind.TRAIN && (awaited.isPresent() || own.table() == null)) {
            stored.write(own);
            training = training(stored.read(), views);
        }
        if (awaited.isPresent()) {
            service.preparing().leave(place);
            state.queue("Waiting for the final model of the run " + awaited.get());
            sources.await();
        }
        service.preparing().await(place);
        state.enter(RunState.PREPARING, "");
        return training.prepare(spark, job.console(), job.stop(), job.steps());
    }

    private TableTraining training(Order own, TableViews views) {
        RecipeText recipe = own.recipeIn(job.folder());
        TableTraining training =
                new TableTraining(recipe.text(), own.overrides(), job.folder().toString(), recipe.name());
        own.views().forEach(views::add);
        return own.table() == null ? training : training.on(own.table(), views);
    }

    private boolean isPrepared() {
        return storage.exists(new RunFolder(job.folder()).recipe());
    }

    private String resume() {
        if (order.kind() == Order.Kind.RECOVER) {
            Lease.inherit(storage, new RunFolder(job.folder()).lease(), job.console(), job::pause)
                    .close();
        }
        return TableTraining.resume(
                spark,
                job.folder().toString(),
                isNew ? List.of() : order.overrides(),
                job.console(),
                job.stop(),
                job.steps());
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
        int ahead = service.training().join(place);
        service.preparing().leave(place);
        if (ahead > 0) {
            state.enter(RunState.QUEUED, "");
            job.console().info("queued behind " + NumberText.counted(ahead, "run"));
            service.training().preempt();
        }
        service.training().await(place);
        state.enter(RunState.RUNNING, "");
    }
}
