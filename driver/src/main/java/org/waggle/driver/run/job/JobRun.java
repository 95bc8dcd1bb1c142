package org.waggle.driver.run.job;

import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.hadoop.fs.Path;
import org.apache.spark.SparkConf;
import org.apache.spark.api.java.JavaSparkContext;
import org.waggle.common.checkpoint.Lease;
import org.waggle.common.checkpoint.Manifest;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.checkpoint.StoredRun;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.JobRecipe;
import org.waggle.common.spi.Job;
import org.waggle.common.storage.JsonLinesLog;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.WarningKind;
import org.waggle.driver.observe.metrics.MetricsLine;
import org.waggle.driver.observe.metrics.NumberText;
import org.waggle.driver.observe.progress.RunConsole;
import org.waggle.driver.observe.progress.StepPace;
import org.waggle.driver.observe.status.LatestAttempt;
import org.waggle.driver.run.input.StoredCode;
import org.waggle.driver.run.input.StoredPaths;
import org.waggle.driver.run.journal.FailureSaving;
import org.waggle.driver.run.journal.Failures;
import org.waggle.driver.run.journal.Reports;
import org.waggle.driver.run.journal.VersionHistory;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.spark.SparkTasks;
import org.waggle.driver.spark.files.ClusterResources;
import org.waggle.driver.train.context.StopSignal;
import org.waggle.driver.train.phase.PhasePlugin;
import org.waggle.driver.train.recovery.ResumeHint;
import org.waggle.driver.train.store.RecordTable;
import org.waggle.executor.call.python.PythonCode;

/** Runs a {@link Job} in a run folder, from its latest intact checkpoint if there is one. */
public final class JobRun {
    /** The name of the metric that counts the rows a step adds to the job's evaluations table. */
    public static final String EVALUATIONS = "evaluations/count";

    private static final String SECONDS = "time/step";

    private final JavaSparkContext spark;
    private final JobRecipe recipe;
    private final RunFolder folder;
    private final Storage storage;
    private final RunConsole console;
    private final StopSignal stop;
    private final StepPace pace = new StepPace(InstantSource.system());
    private Optional<JobCheckpoints.Snapshot> unsaved = Optional.empty();

    /**
     * Creates a run.
     *
     * @param stop the run finishes its step and saves a checkpoint before it stops
     */
    public JobRun(JavaSparkContext spark, JobRecipe recipe, RunFolder folder, RunConsole console, StopSignal stop) {
        this.spark = spark;
        this.recipe = recipe;
        this.folder = folder;
        this.storage = HadoopSettings.storage(spark);
        this.console = console;
        this.stop = stop;
    }

    /**
     * Checks that a job can start by opening it with the user's current code files. Runs no step.
     *
     * @throws RunException if the job cannot start
     */
    public static void validate(JobRecipe recipe, SparkConf settings) {
        try (JobCode code = JobCode.bind(recipe.job(), StoredCode.originals(recipe), settings)) {
            code.job().open(new JobCheckpoints.Start(new Seed(recipe.seed()), Optional.empty()));
        }
    }

    /** Creates the folder of a new run. The recipe is written last, so a failed start leaves no run behind. */
    public static void prepare(JavaSparkContext spark, JobRecipe recipe, Path root, String recipeYaml) {
        Storage storage = HadoopSettings.storage(spark);
        new ClusterResources(spark).prepare(recipe);
        RunFolder folder = RunFolder.create(storage, root);
        new StoredPaths(storage, folder).store(recipe);
        folder.writeRecipe(storage, recipeYaml);
    }

    /** Runs the remaining steps in a folder that has the recipe, and returns the metrics of all steps. */
    public List<MetricsLine> run(Lease lease) {
        return LatestAttempt.during(storage, folder, recipe.job()::steps, () -> runToEnd(lease));
    }

    private List<MetricsLine> runToEnd(Lease lease) {
        new StoredRun(storage, folder).migrate(PhasePlugin.components(), console);
        StoredCode stored = new StoredCode(storage, folder);
        stored.store(recipe);
        console.open(storage, folder);
        stored.edits(recipe, Set.of()).forEach(console::note);
        JobCheckpoints checkpoints = new JobCheckpoints(storage, folder, recipe, lease);
        int finished = checkpoints
                .store()
                .latestIntact(damage -> console.warn(WarningKind.DAMAGED_CHECKPOINT.of(damage)))
                .map(Manifest::step)
                .orElse(0);
        checkpoints.store().deleteAfter(finished);
        table().deleteAfter(finished);
        new VersionHistory(storage, folder, console)
                .begin(finished, recipe.job().steps());
        if (finished > 0) {
            console.info("resuming after step " + finished);
        }
        Map<String, PythonCode> python = stored.read(recipe);
        JobRecipe prepared =
                new ClusterResources(spark, python).prepare(new StoredPaths(storage, folder).resolve(recipe));
        try (JobCode code = JobCode.bind(prepared.job(), python, spark.getConf());
                JsonLinesLog log = JsonLinesLog.resume(storage, folder.metrics(), finished)) {
            runSteps(code.job().open(checkpoints.start(finished)), finished + 1, log, checkpoints);
        }
        List<MetricsLine> lines = Reports.lines(storage, folder);
        Reports.write(storage, folder, lines);
        console.info("evaluations  " + Storage.shown(folder.evaluations()));
        console.info(
                "state        " + Storage.shown(checkpoints.file(recipe.job().steps())));
        return lines;
    }

    private void runSteps(Job.Session session, int first, JsonLinesLog log, JobCheckpoints checkpoints) {
        try {
            for (int step = first; step <= recipe.job().steps(); step++) {
                MetricsLine line = step(session, step, checkpoints.lease());
                log.append(line.toJson());
                end(line, session, checkpoints);
            }
        } catch (Exception e) {
            // Includes checked exceptions, which Scala does not declare.
            new FailureSaving(storage, folder, checkpoints.lease(), console)
                    .after(e, () -> saveLastStep(e, checkpoints));
            throw e;
        }
    }

    /** Also says how to continue, unless the failure is a stop, whose message does. */
    private void saveLastStep(Exception failure, JobCheckpoints checkpoints) {
        unsaved.ifPresent(checkpoints::save);
        if (!Failures.is(FailureKind.STOPPED, failure)) {
            ResumeHint hint = ResumeHint.of(folder, spark);
            checkpoints.store().latest().ifPresent(latest -> console.accept(hint.stopped(latest.step())));
        }
    }

    private RecordTable table() {
        return new RecordTable(storage, folder.evaluations());
    }

    private MetricsLine step(Job.Session session, int step, Lease lease) {
        long start = System.nanoTime();
        spark.setJobDescription("step %d · evaluations".formatted(step));
        Job.Report report = session.step(step, new SparkTasks(spark));
        // A driver that was replaced must not overwrite its successor's rows.
        lease.check();
        table().write(step, report.evaluations());
        Map<String, Double> numbers = new TreeMap<>(report.metrics());
        numbers.put(EVALUATIONS, (double) report.evaluations().size());
        numbers.put(SECONDS, (System.nanoTime() - start) / 1e9);
        return new MetricsLine(step, JobCheckpoints.PHASE, recipe.name(), report.updates(), numbers, List.of());
    }

    private void end(MetricsLine line, Job.Session session, JobCheckpoints checkpoints) {
        int step = line.step();
        int steps = recipe.job().steps();
        boolean stops = stop.isRequested() && step < steps;
        unsaved = Optional.of(JobCheckpoints.Snapshot.of(line, session));
        // The first step may have costly preparations.
        if (stops || step == 1 || step == steps || step % recipe.checkpoints().every() == 0) {
            unsaved.ifPresent(checkpoints::save);
            unsaved = Optional.empty();
        }
        if (step == steps || pace.isDue(steps)) {
            pace.printed();
            console.info(line.numbers().entrySet().stream()
                    .map(number -> number.getKey() + " " + NumberText.compact(number.getValue()))
                    .collect(Collectors.joining("  ", "step %d/%d  ".formatted(step, steps), "")));
        }
        if (stops) {
            throw new RunException(
                    FailureKind.STOPPED, ResumeHint.of(folder, spark).stopped(step));
        }
    }
}
