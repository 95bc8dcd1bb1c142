package org.waggle.service.run;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.apache.hadoop.fs.Path;
import org.apache.spark.SparkContext;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.sql.SparkSession;
import org.jspecify.annotations.Nullable;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Storage;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.train.context.StopSignal;

/**
 * The jobs of one Spark context. Memory holds only those that have not ended; all else is in the run folders. A run is
 * recorded there if it can outlive its caller: if it was submitted, or started through Spark Connect.
 */
public final class RunService {
    /** The setting for the number of jobs that may wait while one runs. */
    public static final String QUEUE = "spark.waggle.queue";

    private static final int DEFAULT_QUEUE = 16;
    private static final String CLIENT_TIMEOUT = "spark.waggle.clientTimeout";

    private static @Nullable RunService current;

    private final SparkContext context;
    /** That of the application, since a client's own is closed with its session. */
    private final ClassLoader loader;

    private final Turns preparing = new Turns();
    private final Turns training = new Turns();
    private final Map<Path, Job> active = new HashMap<>();
    private boolean hasRecovered;

    private RunService(SparkContext context, ClassLoader loader) {
        this.context = context;
        this.loader = loader;
    }

    /** Returns the service of a context. A new one loads plugins as the calling thread does. */
    public static RunService of(SparkContext context) {
        return of(context, Thread.currentThread().getContextClassLoader());
    }

    private static synchronized RunService of(SparkContext context, ClassLoader loader) {
        if (current == null || !current.context.equals(context)) {
            current = new RunService(context, loader);
        }
        return current;
    }

    /** Returns the service of a Spark Connect server, which need not have been started by Waggle. */
    public static RunService ofServer(SparkContext context) {
        RunService service = of(context, RunService.class.getClassLoader());
        service.recover();
        return service;
    }

    /** Resumes the runs that an earlier server left unfinished. Later calls do nothing. */
    public synchronized void recover() {
        if (!hasRecovered) {
            new InterruptedRuns(new Storage(context.hadoopConfiguration()))
                    .resumable(directory().folders())
                    .forEach((folder, submission) -> {
                        SparkSession spark =
                                SparkSession.getDefaultSession().get().newSession();
                        launch(
                                spark,
                                Order.toRecover(folder.toString(), submission.overrides()),
                                folder,
                                submission,
                                Optional.empty(),
                                true);
                    });
            hasRecovered = true;
        }
    }

    /**
     * Starts a job on a thread of its own.
     *
     * @param isRemote whether the caller is a Spark Connect client, which may go away without a word
     * @throws RunException if the queue is full, or the run's folder is in use
     */
    public synchronized Job start(SparkSession spark, Order order, boolean isRemote) {
        int limit = context.getConf().getInt(QUEUE, DEFAULT_QUEUE);
        if (active.size() > limit) {
            throw RunException.input(
                    "Cannot start another run: the queue is full (wait for a run, cancel one, or start Spark with %s above %d)",
                    QUEUE, limit);
        }
        Duration timeout = Duration.ofSeconds(context.getConf().getTimeAsSeconds(CLIENT_TIMEOUT, "60s"));
        Storage storage = HadoopSettings.storage(spark);
        Path folder = folder(storage, order);
        Job job;
        if (isRecorded(storage, order, folder, isRemote)) {
            Submission submission = Submission.of(spark, order);
            Optional<FinishedRun> finished = FinishedRun.in(storage, folder);
            directory().add(folder);
            submission.write(storage, folder);
            job = launch(copy(spark), order, folder, submission, finished, isRemote);
        } else {
            job = launch(spark, order, folder, null, Optional.empty(), isRemote);
        }
        if (isRemote && order.needsClient()) {
            job.requireContactEvery(timeout);
        }
        return job;
    }

    private Path folder(Storage storage, Order order) {
        if (order.kind() == Order.Kind.EVALUATE) {
            return new Path("evaluation-" + UUID.randomUUID()); // Nothing is written there.
        }
        Path wanted = storage.qualified(order.folder());
        if (order.isNumbered()) {
            return new RunFolder(wanted)
                    .free(storage, root -> active.containsKey(root) || Submission.isIn(storage, root))
                    .root();
        }
        if (active.containsKey(wanted)) {
            throw RunException.input(
                    "Cannot start in %s: a run there has not ended (wait for it, cancel it, or choose another folder)",
                    Storage.shown(wanted));
        }
        return wanted;
    }

    /** A job that is going to be refused its folder must leave the record of the run there as it is. */
    private static boolean isRecorded(Storage storage, Order order, Path folder, boolean isRemote) {
        if (order.kind() == Order.Kind.EVALUATE) {
            return false;
        }
        if (order.attendance() == Order.Attendance.NONE) {
            RunFolder.requireUnused(storage, folder);
            return true;
        }
        boolean fitsFolder = storage.exists(new RunFolder(folder).recipe()) == (order.kind() == Order.Kind.RESUME);
        return fitsFolder && (isRemote || Submission.isIn(storage, folder));
    }

    /** Returns a session with the same views and settings, which the caller can no longer change or close. */
    private static SparkSession copy(SparkSession spark) {
        try {
            // Spark 3.5 and 4 declare the method in different classes.
            return (SparkSession) spark.getClass().getMethod("cloneSession").invoke(spark);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("Cannot copy the Spark session", e);
        }
    }

    private Job launch(
            SparkSession spark,
            Order order,
            Path folder,
            @Nullable Submission submission,
            Optional<FinishedRun> finished,
            boolean isRemote) {
        String tag = "waggle-" + UUID.randomUUID();
        Job job = new Job(folder, StopSignal.of(JavaSparkContext.fromSparkContext(context), tag), order.channels());
        job.console().withWording(order.words(isRemote)::of);
        order.warnings().forEach(warning -> job.console().record(warning, 0));
        if (order.attendance() != Order.Attendance.STEERS) {
            job.release();
        }
        active.put(folder, job);
        (order.kind() == Order.Kind.TRAIN ? preparing : training).join(job);
        Runnable work = () -> {
            context.addJobTag(tag);
            new JobRunner(this, spark, order, job, submission, finished).run();
        };
        // It inherits nothing, such as the job tags by which Spark cancels a client's work.
        Thread thread = new Thread(null, work, "waggle-run-" + folder.getName(), 0, false);
        thread.setContextClassLoader(loader);
        thread.setDaemon(true);
        thread.start();
        return job;
    }

    /** Returns the job of a recorded run, which may have ended long ago. */
    public synchronized Job attach(Storage storage, String id) {
        Path folder = directory().find(storage, id);
        Job running = active.get(folder);
        if (running != null) {
            return running;
        }
        Submission submission = submission(storage, folder);
        Job ended = new Job(folder, StopSignal.never(), List.of());
        if (submission.state() == RunState.FINISHED) {
            Uploads.restore(storage, folder); // Its model may use its tools.
            ended.succeed(submission.message());
        } else {
            ended.fail(RunException.input("%s", submission.message()));
        }
        return ended;
    }

    /** Returns the recorded runs, oldest first. */
    public List<RunStatus> list(Storage storage) {
        List<RunStatus> runs = new ArrayList<>();
        for (Path folder : directory().folders()) {
            try {
                if (Submission.isIn(storage, folder)) {
                    runs.add(status(storage, folder));
                }
            } catch (RunException e) {
                runs.add(new RunStatus(
                        directory().id(folder),
                        null,
                        0,
                        null,
                        0,
                        RunDirectory.plain(context, folder),
                        FailureMessages.of(e)));
            }
        }
        runs.sort(Comparator.comparingLong(RunStatus::submitted));
        return runs;
    }

    /** Returns the status of a recorded run. */
    public RunStatus status(Storage storage, String id) {
        return status(storage, directory().find(storage, id));
    }

    private RunStatus status(Storage storage, Path folder) {
        Submission submission = submission(storage, folder);
        LatestStep latest = LatestStep.of(storage, folder);
        String message = submission.state() == RunState.FINISHED ? "" : submission.message();
        return new RunStatus(
                directory().id(folder),
                submission.state(),
                latest.step(),
                latest.reward(),
                submission.submitted(),
                RunDirectory.plain(context, folder),
                message);
    }

    private synchronized Submission submission(Storage storage, Path folder) {
        Submission stored = Submission.read(storage, folder);
        return stored.state().hasEnded() || active.containsKey(folder)
                ? stored
                : stored.in(
                        RunState.STOPPED,
                        "Another driver started the run. If that has ended, continue with waggle.resume(\"%s\")"
                                .formatted(Storage.shown(folder)));
    }

    /** It follows the working folder of a classic program. */
    private RunDirectory directory() {
        return new RunDirectory(context);
    }

    Turns preparing() {
        return preparing;
    }

    Turns training() {
        return training;
    }

    synchronized void remove(Job job) {
        active.remove(job.folder());
        preparing.leave(job);
        training.leave(job);
    }
}
