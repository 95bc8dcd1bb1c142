package org.waggle.driver.cli.training;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.apache.hadoop.fs.Path;
import org.apache.spark.api.java.JavaSparkContext;
import org.jspecify.annotations.Nullable;
import org.waggle.common.checkpoint.Lease;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Storage;
import org.waggle.driver.cli.option.RecipeText;
import org.waggle.driver.cli.option.SparkOptions;
import org.waggle.driver.observe.status.RunCatalog;
import org.waggle.driver.observe.status.RunState;
import org.waggle.driver.run.resolve.LazySpark;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.train.context.StopSignal;
import org.waggle.driver.train.context.Termination;
import org.waggle.driver.train.recovery.ResumeHint;

/**
 * Starts and resumes training runs and jobs: chooses the folder, starts Spark, holds the lease and handles SIGTERM.
 *
 * @param grace the time that a run has to stop after SIGTERM
 */
record RunLifecycle<R>(Launcher<R> launcher, SparkOptions spark, Duration grace) {
    /** Starts a new run in the folder {@code run}, by default {@code runs/NAME}. */
    void start(RecipeText text, PartOptions parts, @Nullable String run) {
        Launcher.Request<R> request = launcher.request(text, parts);
        Storage storage = spark.storage();
        RunFolder wanted = folder(storage, request, run);
        try (LazySpark cluster = spark.lazily(request.name())) {
            R recipe = request.resolve(cluster);
            RunFolder folder = run == null && request.takesFreeFolder() ? wanted.free(storage) : wanted;
            RunFolder.requireUnused(storage, folder.root());
            request.validate();
            launch(cluster, recipe, folder, Lease::acquire, context -> request.create(context, recipe, folder));
        }
    }

    /** Resumes the recipe's run if it exists, and starts it otherwise. Waits for an earlier driver to end. */
    void startOrResume(RecipeText text, PartOptions parts, @Nullable String run) {
        Launcher.Request<R> request = launcher.request(text, parts);
        Storage storage = spark.storage();
        RunFolder folder = folder(storage, request, run);
        boolean hasFinished = storage.exists(folder.recipe()) && hasFinished(storage, folder);
        try (LazySpark cluster = spark.lazily(request.name())) {
            R recipe;
            if (storage.exists(folder.recipe())) {
                recipe = request.resolveToResume(cluster, folder);
                requireSame(launcher, recipe, folder);
            } else {
                recipe = request.resolve(cluster);
                request.validate();
            }
            launch(cluster, recipe, folder, RunLifecycle::awaitLease, context -> {
                // Another driver may have created the run while this one waited for the lease.
                if (storage.exists(folder.recipe())) {
                    requireSame(launcher, recipe, folder);
                } else {
                    request.create(context, recipe, folder);
                }
                // An unfinished run goes on with what it stored, since nobody watches a restart.
                if (hasFinished) {
                    String headline =
                            "Cannot reuse %s: it has finished with other data or code, so choose another --run";
                    launcher.requireSameInputs(
                            context, recipe, folder, headline.formatted(Storage.shown(folder.root())));
                }
            });
        }
    }

    private static boolean hasFinished(Storage storage, RunFolder folder) {
        try {
            return new RunCatalog(storage, folder.root()).status(folder.root()).state() == RunState.FINISHED;
        } catch (RunException e) {
            // A restart may mend the damaged files that a list of runs cannot read.
            return false;
        }
    }

    /** Resumes a run with its stored recipe and {@code PATH=VALUE} changes. */
    void resume(RunFolder folder, List<String> changes) {
        R recipe = launcher.stored(folder, changes);
        try (LazySpark cluster = spark.lazily(launcher.name(recipe))) {
            launch(cluster, recipe, folder, Lease::acquire, context -> launcher.storeChanges(context, folder, changes));
        }
    }

    private RunFolder folder(Storage storage, Launcher.Request<R> request, @Nullable String run) {
        return new RunFolder(storage.qualified(run == null ? "runs/" + request.name() : run));
    }

    /**
     * Starts Spark, takes the lease, prepares the folder and runs the recipe. Spark starts first, so that a failed
     * start leaves no run behind.
     */
    private void launch(
            LazySpark cluster,
            R recipe,
            RunFolder folder,
            BiFunction<Storage, Path, Lease> takeLease,
            Consumer<JavaSparkContext> prepareFolder) {
        try (StopNotice notice = new StopNotice("Training had not started. Run the same command again.");
                JavaSparkContext context = cluster.context()) {
            String command = ResumeHint.of(folder, context).command();
            StopSignal stop = launcher.stopSignal(context);
            String summary = Termination.during(stop, grace, () -> {
                try (Lease lease = takeLease.apply(HadoopSettings.storage(context), folder.lease())) {
                    prepareFolder.accept(context);
                    notice.advise(launcher.stopNotice(recipe, command));
                    return launcher.run(context, recipe, folder, stop, lease);
                }
            });
            notice.finished();
            System.out.print(summary);
        }
    }

    /** Rejects a folder that holds a different recipe's run, whose results would be mistaken for this one's. */
    static <R> void requireSame(Launcher<R> launcher, R recipe, RunFolder folder) {
        launcher.difference(recipe, folder).ifPresent(key -> {
            throw RunException.input(
                    "Cannot resume %s: its recipe differs from the one given in %s (pass the same recipe, or"
                            + " choose another --run)",
                    Storage.shown(folder.root()), key);
        });
    }

    /** Acquires a lease, and waits while an earlier driver may still hold it. */
    static Lease awaitLease(Storage storage, Path folder) {
        return Lease.inherit(storage, folder, reason -> System.out.println("waiting: " + reason), RunLifecycle::pause);
    }

    private static void pause(Duration duration) {
        try {
            TimeUnit.MILLISECONDS.sleep(duration.toMillis());
        } catch (InterruptedException e) {
            throw RunException.interrupted(FailureKind.INTERNAL, "Interrupted while waiting for another driver", e);
        }
    }
}
