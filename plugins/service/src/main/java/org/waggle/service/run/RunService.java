package org.waggle.service.run;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.hadoop.fs.Path;
import org.apache.spark.SparkContext;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.sql.SparkSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Storage;
import org.waggle.driver.observe.status.Labels;
import org.waggle.driver.observe.status.RunCatalog;
import org.waggle.driver.observe.status.RunState;
import org.waggle.driver.observe.status.RunStatus;
import org.waggle.driver.observe.status.Submission;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.train.context.StopSignal;
import org.waggle.service.store.RunDirectory;
import org.waggle.service.store.RunRecords;
import org.waggle.service.store.ServerMigration;
import org.waggle.service.store.UploadRoom;
import org.waggle.service.store.Uploads;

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
    private final RunRecords records = new RunRecords();
    private final Map<Path, JobRunner> active = new ConcurrentHashMap<>();
    private final Map<Path, RunQueries.Ended> ended = new ConcurrentHashMap<>();
    private long started;
    private volatile boolean hasRecovered;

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
        if (!service.hasRecovered) {
            service.recover();
        }
        return service;
    }

    /** Resumes the runs that an earlier server left unfinished. Later calls do nothing. */
    public synchronized void recover() {
        if (!hasRecovered) {
            RunCatalog catalog = directory().catalog();
            List<Path> folders = catalog.folders();
            ServerMigration.migrate(directory(), folders);
            new InterruptedRuns(catalog.storage(), records).resumable(folders).forEach((folder, submission) -> {
                SparkSession spark = SparkSession.getDefaultSession().get().newSession();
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
        Path folder = folder(storage, order, isRemote);
        Job job;
        if (isRecorded(storage, order, folder, isRemote)) {
            Submission submission = submission(spark, order, folder);
            Optional<FinishedRun> finished = FinishedRun.in(storage, folder);
            if (order.kind() == Order.Kind.TRAIN && Submission.isIn(storage, folder)) {
                new RunDeletion(this, storage, folder).run();
            }
            directory().add(folder, submission.generation());
            records.begin(storage, folder, submission);
            job = launch(copy(spark), order, folder, submission, finished, isRemote);
        } else {
            job = launch(spark, order, folder, null, Optional.empty(), isRemote);
        }
        if (isRemote && order.needsClient()) {
            job.requireContactEvery(timeout);
        }
        return job;
    }

    /** A new run does not take over the record of one that could not be prepared in its folder. */
    private Submission submission(SparkSession spark, Order order, Path folder) {
        Optional<Submission> before = order.kind() == Order.Kind.TRAIN
                ? Optional.empty()
                : records.find(HadoopSettings.storage(spark), folder);
        Labels labels = order.labels(before.map(Submission::labels));
        long now = System.currentTimeMillis();
        return new Submission(
                RunState.PREPARING,
                now,
                now,
                "",
                order.needs(spark),
                order.kind() == Order.Kind.TRAIN ? List.of() : order.overrides(),
                List.of(),
                labels,
                before.map(Submission::generation).orElseGet(() -> directory().nextGeneration(folder)));
    }

    private Path folder(Storage storage, Order order, boolean isRemote) {
        if (order.kind() == Order.Kind.EVALUATE) {
            return new Path("evaluation-" + UUID.randomUUID()); // Nothing is written there.
        }
        Path wanted = storage.qualified(order.folder());
        if (order.isNumbered()) {
            Predicate<Path> isReserved = root -> active.containsKey(root) || Submission.isIn(storage, root);
            boolean getsId = isRemote || order.attendance() == Order.Attendance.NONE;
            return new RunFolder(wanted)
                    .free(storage, getsId ? directory().usedFolders().or(isReserved) : isReserved)
                    .root();
        }
        if (active.containsKey(wanted)) {
            throw RunException.input(
                    "Cannot start in %s: a run there has not ended (wait for it, cancel it, or choose another folder)",
                    Storage.shown(wanted));
        }
        if (isRemote && wanted.equals(new Path("file:" + Uploads.root().getParent()))) {
            // The run's copies of its uploads would replace the uploads themselves.
            throw RunException.input(
                    "Cannot start in %s: it is the server's working folder (choose a folder such as runs/NAME)",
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
            if (order.kind() == Order.Kind.RESUME) {
                RunFolder.open(storage, folder);
            } else {
                RunFolder.requireUnused(storage, folder);
            }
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
        job.console().withWording(order.words(isRemote));
        order.warnings().forEach(warning -> job.console().record(warning, 0));
        if (order.attendance() != Order.Attendance.STEERS) {
            job.release();
        }
        Turns.Place place = new Turns.Place(
                job, submission == null ? 0 : submission.labels().priority(), started++, submission != null);
        JobRunner runner = new JobRunner(
                this,
                spark,
                order,
                place,
                new JobState(this, HadoopSettings.storage(spark), job, submission, finished));
        active.put(folder, runner);
        Runnable work = () -> {
            context.addJobTag(tag);
            // Spark's UI shows a job's group beside its number.
            context.setLocalProperty("spark.jobGroup.id", folder.getName());
            runner.run();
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
        JobRunner running = active.get(folder);
        if (running != null) {
            return running.place().job();
        }
        RunStatus status = queries(storage).status(folder);
        Job past = new Job(folder, StopSignal.never(), List.of());
        if (status.state() == RunState.FINISHED) {
            Uploads.restore(storage, folder); // Its model may use its tools.
            past.succeed(records.find(storage, folder)
                    .filter(run -> run.state() == RunState.FINISHED)
                    .map(Submission::message)
                    .orElse(""));
        } else {
            past.fail(new RunException(
                    FailureKind.INPUT,
                    status.message().isEmpty()
                            ? "Another driver started the run, which is now " + status.state()
                            : status.message()));
        }
        return past;
    }

    /** Returns the recorded runs, as far as some credentials can read them. */
    public RunQueries queries(Storage storage) {
        return new RunQueries(this, storage, ended);
    }

    /**
     * Deletes a recorded run with its folder. Its id stays used up.
     *
     * @throws RunException if it has not ended, or another run needs it
     */
    public synchronized void delete(Storage storage, String id) {
        Path folder = directory().find(storage, id);
        new RunDeletion(this, storage, folder).run();
        LoggerFactory.getLogger(RunService.class).info("{} was deleted", Storage.shown(folder));
    }

    /** Returns the folder for an upload of some size, or throws a {@code RunException} if that does not fit. */
    public String reserveUpload(long bytes) {
        return UploadRoom.of(context.getConf())
                .reserve(
                        bytes,
                        active.values().stream().flatMap(JobRunner::uploads).collect(Collectors.toSet()));
    }

    /** Returns why the queue is paused; empty if it is not. */
    String pause() {
        return active.values().stream()
                .map(JobRunner::pause)
                .filter(reason -> !reason.isEmpty())
                .findFirst()
                .orElse("");
    }

    /** It follows the working folder of a classic program. */
    RunDirectory directory() {
        return new RunDirectory(context);
    }

    RunRecords records() {
        return records;
    }

    Map<Path, JobRunner> active() {
        return active;
    }

    Turns preparing() {
        return preparing;
    }

    Turns training() {
        return training;
    }

    synchronized void remove(Job job) {
        JobRunner runner = active.remove(job.folder());
        if (runner != null) {
            preparing.leave(runner.place());
            training.leave(runner.place());
        }
    }
}
