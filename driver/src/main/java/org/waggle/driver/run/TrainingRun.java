package org.waggle.driver.run;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.hadoop.fs.Path;
import org.apache.spark.api.java.JavaSparkContext;
import org.waggle.common.checkpoint.CheckpointStore;
import org.waggle.common.checkpoint.Lease;
import org.waggle.common.checkpoint.Manifest;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.checkpoint.StoredRun;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.WarningsRecipe;
import org.waggle.common.spi.RunEnd;
import org.waggle.common.storage.JsonLinesLog;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.WarningKind;
import org.waggle.driver.observe.LatestMetrics;
import org.waggle.driver.observe.ResidentMemory;
import org.waggle.driver.observe.metrics.CodeVersion;
import org.waggle.driver.observe.metrics.MetricsLine;
import org.waggle.driver.observe.metrics.TransferShare;
import org.waggle.driver.observe.progress.ClosingSummary.Effort;
import org.waggle.driver.observe.progress.MissingUpdates;
import org.waggle.driver.observe.progress.ProgressDisplay;
import org.waggle.driver.observe.progress.ProgressDisplay.Progress;
import org.waggle.driver.observe.progress.RunConsole;
import org.waggle.driver.observe.status.LatestAttempt;
import org.waggle.driver.observe.status.RunState;
import org.waggle.driver.report.track.Trackers;
import org.waggle.driver.run.input.CodeHistory;
import org.waggle.driver.run.input.InitialFormat;
import org.waggle.driver.run.input.NamedCheckpoints;
import org.waggle.driver.run.input.RowCounts;
import org.waggle.driver.run.input.RunResources;
import org.waggle.driver.run.journal.Failures;
import org.waggle.driver.run.journal.FinalReport;
import org.waggle.driver.run.journal.Reports;
import org.waggle.driver.run.journal.Rescoring;
import org.waggle.driver.run.journal.RunCheckpoints;
import org.waggle.driver.run.journal.RunEvaluation;
import org.waggle.driver.run.journal.RunJournal;
import org.waggle.driver.run.journal.StepListener;
import org.waggle.driver.run.journal.VersionHistory;
import org.waggle.driver.run.journal.WorseResult;
import org.waggle.driver.run.session.Handover;
import org.waggle.driver.run.session.RunPart;
import org.waggle.driver.run.session.Session;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.train.context.StopSignal;
import org.waggle.driver.train.loop.Learner;
import org.waggle.driver.train.loop.Phases;
import org.waggle.driver.train.loop.TrainingLoop;
import org.waggle.driver.train.phase.PhasePlugin;
import org.waggle.driver.train.phase.PhaseTasks;
import org.waggle.driver.train.plan.Lengths;
import org.waggle.driver.train.plan.Schedule;
import org.waggle.driver.train.plan.Step;
import org.waggle.driver.train.recovery.ExecutorLosses;
import org.waggle.driver.train.recovery.Recovery;
import org.waggle.driver.train.recovery.ResumeHint;
import org.waggle.driver.train.recovery.StateProtection;
import org.waggle.driver.train.rollout.Exchange;
import org.waggle.driver.train.stage.SampleStore;
import org.waggle.driver.train.store.EvaluationTable;

/** Starts or resumes a run, and writes its recipe, metrics, rollouts, checkpoints and report to its folder. */
public final class TrainingRun {
    private final JavaSparkContext spark;
    private final RunFolder folder;
    private final Storage storage;
    private final RunConsole console;
    private final StopSignal stop;
    private final ExecutorLosses losses;
    private final RunFailure failure;
    private StepListener listener = StepListener.NONE;
    private boolean finishedEarly;
    private boolean isUnbegun;
    private int begunAfter = -1;
    private RunPlacement placement;
    private Lengths lengths = Lengths.NONE;
    private QueryCount query;
    private CodeVersion code = new CodeVersion(0, Optional.empty());
    private Recipe recipe; // Its paths, offloading and steps are resolved when the run starts.

    /**
     * Creates a run for a prepared folder.
     *
     * @param folder the run's folder, as {@link RunSetup} creates it
     * @param stop can stop the run early
     */
    public TrainingRun(JavaSparkContext spark, Recipe recipe, RunFolder folder, RunConsole console, StopSignal stop) {
        this.spark = spark;
        this.recipe = recipe;
        this.placement = new RunPlacement(recipe);
        this.query = new QueryCount(recipe, lengths);
        this.folder = folder;
        this.storage = HadoopSettings.storage(spark);
        this.console = console;
        this.stop = stop;
        this.losses = new ExecutorLosses(spark.getConf(), InstantSource.system());
        this.failure = new RunFailure(spark, folder, console);
    }

    /** Sets the listener, and returns this run. */
    public TrainingRun steeredBy(StepListener steering) {
        listener = steering;
        return this;
    }

    /**
     * The result of a finished run.
     *
     * @param summary the closing summary for the user; empty for a trial of a tuned run
     * @param lines the metrics of all steps
     */
    public record Finished(String summary, List<MetricsLine> lines) {
        public Finished {
            lines = List.copyOf(lines);
        }
    }

    /**
     * Trains to the end, resuming from the latest intact checkpoint if there is one. Rolls back to that checkpoint when
     * lost executors held state that Spark cannot recompute.
     *
     * @param lease the run's lease, which the caller must close
     * @throws RunException of kind LOST after too many rollbacks, or of kind STOPPED if a stop was requested
     */
    public Finished run(Lease lease) {
        return LatestAttempt.during(storage, folder, () -> recipe.totalSteps(), () -> runToEnd(lease));
    }

    private Finished runToEnd(Lease lease) {
        Instant start = Instant.now();
        new StoredRun(storage, folder).migrate(PhasePlugin.components(), console);
        LatestMetrics.ofThisProcess().clear();
        CheckpointStore store = new CheckpointStore(storage, folder.checkpoints());
        ResumeHint resume = ResumeHint.of(folder, spark);
        Recovery recovery = new Recovery(
                spark, console, resume, () -> newest(store), () -> Reports.lastStep(storage, folder), losses);
        Trackers trackers = new Trackers(recipe, folder, storage);
        RunEnd end = RunEnd.FAILED;
        isUnbegun = !storage.exists(folder.placement()) && !storage.exists(folder.metrics());
        try {
            console.open(storage, folder);
            recipe = new RunResources(spark, folder).prepare(recipe, Lengths.of(store), ended(store));
            new NamedCheckpoints(storage, folder).keep(recipe);
            placement = RunPlacement.of(spark, recipe, folder, console, stop);

            Finished finished =
                    placement.during(spark, () -> recovery.run(() -> attempt(lease, store, start, trackers)));
            end = RunEnd.FINISHED;
            return finished;
        } catch (Exception e) {
            // Includes checked exceptions, which Scala does not declare.
            if (stop.isAborting() || Failures.is(FailureKind.STOPPED, e)) {
                end = RunEnd.STOPPED;
                throw new RunException(FailureKind.STOPPED, resume.stopped(newest(store)), e);
            }
            failure.withAdvice(e, recipe).ifPresent(advised -> {
                throw advised;
            });
            throw e;
        } finally {
            listener.script().weights().ifWritten(() -> storage.delete(folder.currentWeights()));
            trackers.end(end, resume.marked(), console);
        }
    }

    /** Returns the step of the latest checkpoint, or 0 if there is none. */
    public static int newest(CheckpointStore store) {
        return store.latest().map(Manifest::step).orElse(0);
    }

    /** As {@link #newest}, but does not count a step that awaits its evaluation. */
    public static int ended(CheckpointStore store) {
        return store.latest().map(Manifest::endedStep).orElse(0);
    }

    /**
     * Plans and trains the rest of the run. Plans again whenever a phase stops early or a query is counted, which
     * renumbers the later steps.
     */
    private Finished attempt(Lease lease, CheckpointStore store, Instant start, Trackers trackers) {
        while (true) {
            plan(store);
            Finished finished = attemptParts(lease, store, start, trackers);
            Lengths after = Lengths.of(store);
            if (query.counted().isEmpty()
                    && (after.stopped().equals(lengths.stopped())
                            || newest(store) == after.resolve(recipe).totalSteps())) {
                return finished;
            }
        }
    }

    private void plan(CheckpointStore store) {
        Recipe given = placement.recipe();
        lengths = RowCounts.of(spark, given, folder, query.counted().orElseGet(() -> Lengths.ofIntact(store)), console);
        query = new QueryCount(given, lengths);
        recipe = lengths.resolve(given);
        LatestAttempt.record(storage, folder, RunState.RUNNING, recipe.totalSteps(), "");
        if (begunAfter < 0) {
            given.phases().forEach(phase -> RowCounts.line(phase, lengths).ifPresent(console::info));
        }
    }

    /** Opens a session for each part, and after each {@link Handover}, which thus is a resume like any other. */
    private Finished attemptParts(Lease lease, CheckpointStore store, Instant start, Trackers trackers) {
        // A failed attempt may have left the stop signal deferred for work that is now abandoned.
        stop.release();
        code = new Rescoring(recipe, lengths, storage, folder, console, this::session).run(parts(store));
        while (true) {
            List<RunPart> parts = parts(store);
            Set<Integer> lasting = RunPart.lastingSteps(parts);
            Finished finished = attempt(RunPart.next(parts, ended(store)), lasting, lease, store, start, trackers);
            if (finishedEarly || ended(store) >= recipe.totalSteps()) {
                return finished;
            }
        }
    }

    private List<RunPart> parts(CheckpointStore store) {
        return RunPart.of(recipe, new Handover(recipe, store)::folder, new StoredRun(storage, folder)::canEndPartAt);
    }

    private Finished attempt(
            RunPart part, Set<Integer> lasting, Lease lease, CheckpointStore store, Instant start, Trackers trackers) {
        try (Session session = session(part.recipe())) {
            RunCheckpoints checkpoints =
                    new RunCheckpoints(session.context(), folder, storage, session.checkpoint(), lease, lasting);
            Manifest manifest = store.latestIntact(damage -> console.warn(WarningKind.DAMAGED_CHECKPOINT.of(damage)))
                    .orElse(null);
            int finished = manifest == null ? 0 : manifest.step();
            LengthChange.requireSteps(recipe, folder, finished);
            Handover handover = new Handover(recipe, store);
            Optional<Manifest> best = handover.replacing(finished);
            begin(part, session, finished, finishedEarly || finished == part.from() || best.isPresent());
            best.map(Handover::line).ifPresent(console::info);
            StartingPoint first = StartingPoint.of(part, manifest, best, session, checkpoints);
            List<MetricsLine> lines = train(session, checkpoints, lease, first, handover, trackers);
            if (query.counted().isPresent() || (!finishedEarly && ended(store) < part.to())) {
                return new Finished("", lines);
            }
            MissingUpdates.of(part.recipe().phases(), lines).forEach(warning -> console.record(warning, 0));
            // A note, since a warning that depends on timing would make strict runs fail at random.
            TransferShare.of(lines)
                    .filter(share -> share.isHigh() && !spark.isLocal())
                    .ifPresent(share -> console.note(share.text()));
            Reports.write(storage, folder, lines);
            console.enforce(recipe.warnings().onceBegun());
            if (folder.isTrial()) {
                return new Finished("", lines);
            }
            MissingUpdates.require(recipe, lines);
            if (!listener.acceptsWorseResult()) {
                new WorseResult(recipe).refuse(storage, folder, lines);
            }
            return new Finished(summary(session, checkpoints, store, lines, start, trackers), lines);
        }
    }

    /** Prints and stores what precedes the steps of a session. */
    private void begin(RunPart part, Session session, int finished, boolean isAtBoundary) {
        console.deleteAfter(finished);
        begunAfter = begunAfter < 0 ? finished : begunAfter;
        new StartupSummary(spark, recipe, folder, storage, console)
                .print(session, finished, isAtBoundary && finished > begunAfter);
        new InitialFormat(part.recipe(), storage).warnings().forEach(console::warn);
        enforceAtStart(finished == 0 ? recipe.warnings() : recipe.warnings().onceBegun());
        if (finished == 0) {
            new InitialFormat(recipe, storage).store(folder, session.context().recipe());
        }
        new VersionHistory(storage, folder, console).begin(finished, recipe.totalSteps());
        new CodeHistory(storage, folder, console).begin(finished, recipe);
    }

    /** Sends the run's model to the trackers, and returns the closing summary. */
    private String summary(
            Session session,
            RunCheckpoints checkpoints,
            CheckpointStore store,
            List<MetricsLine> lines,
            Instant start,
            Trackers trackers) {
        int last = newest(store);
        Effort effort = new Effort(last - begunAfter, Duration.between(start, Instant.now()));
        int result = store.at(last).resultStep();
        trackers.model(result, checkpoints.models(result));
        Path model = checkpoints.models(result).get(0);
        return console.worded(
                new FinalReport(recipe, folder, console.warnings()).summary(session, result, model, lines, effort));
    }

    private Session session(Recipe own) {
        return new RunSessions(spark, folder, console, stop).open(recipe, own, placement, begunAfter < 0);
    }

    /** Leaves no run behind if warnings stop it this early, so that the same command works once they are mended. */
    private void enforceAtStart(WarningsRecipe rule) {
        try {
            console.enforce(rule);
            isUnbegun = false;
        } catch (RunException e) {
            if (isUnbegun) {
                folder.withdraw(storage);
            }
            throw e;
        }
    }

    private List<MetricsLine> train(
            Session session,
            RunCheckpoints checkpoints,
            Lease lease,
            StartingPoint start,
            Handover handover,
            Trackers trackers) {
        int finished = start.finished();
        Schedule schedule = new Schedule(recipe, lengths);
        SampleStore store = new SampleStore(session.context(), folder.rollouts(), session.storage());
        store.deleteAfter(finished);
        new EvaluationTable(storage, folder).deleteAfter(finished);
        checkpoints.offer(finished, start.policies());
        try (JsonLinesLog log = JsonLinesLog.resume(storage, folder.metrics(), finished);
                ResidentMemory memory = ResidentMemory.watched();
                ProgressDisplay display = console.display(new Progress(start.ended(), schedule.size()))) {
            List<MetricsLine> before = start.endedOf(Reports.lines(storage, folder));
            trackers.begin(schedule, start.ended(), before);
            RunJournal.Instruments instruments = new RunJournal.Instruments(
                    RunEvaluation.of(recipe, start.part(), session, folder, console.on(display)),
                    session.clock(),
                    log,
                    display,
                    console,
                    trackers,
                    checkpoints,
                    new StateProtection(session.context(), losses),
                    memory,
                    stop,
                    listener,
                    code);
            RunJournal journal = new RunJournal(session.context().recipe(), recipe, lengths, instruments, before);
            try (Exchange exchange = Exchange.of(
                    session.context(), new Exchange.Run(folder, finished, journal::lines, display::printLine))) {
                PhaseTasks tasks = new PhaseTasks(
                        session.context(), recipe, folder, start.part()::withRewardModels, console.on(display));
                tasks.deleteStaleSnapshots(schedule.phasesAfter(finished), lengths);
                Phases phases = session.phases(tasks, store, exchange, start.states());
                TrainingLoop loop = new TrainingLoop(phases, new Learner(session.context(), session.update()), journal);
                failure.guard(lease, journal, () -> run(loop, start, schedule, handover, journal, tasks));
            }
            return journal.lines();
        }
    }

    private void run(
            TrainingLoop loop,
            StartingPoint start,
            Schedule schedule,
            Handover handover,
            RunJournal journal,
            PhaseTasks tasks) {
        int last = query.lastKnown(start.part().to());
        List<Step> steps = schedule.between(start.finished(), last);
        steps.stream().findFirst().ifPresent(first -> journal.start(first, start.policies()));
        listener.start(schedule, start.ended());
        start.unevaluated().ifPresent(checkpoint -> {
            List<MetricsLine> lines = Reports.lines(storage, folder);
            journal.endPostponed(
                    schedule.at(start.finished()), start.policies(), checkpoint, lines.get(lines.size() - 1));
        });
        WarningsRecipe rule = recipe.warnings().onceBegun();
        loop.run(
                start.policies(),
                () -> steps.stream()
                        .takeWhile(step -> !journal.isFinished() && start.leadsTo(step, handover))
                        .peek(step -> {
                            console.enforce(rule);
                            if (!folder.isTrial()) {
                                MissingUpdates.requireRoom(recipe, step.phase(), journal.lines());
                            }
                        })
                        .iterator());
        boolean awaitsCount = !journal.isFinished()
                && last < start.part().to()
                && steps.stream().allMatch(step -> start.leadsTo(step, handover));
        finishedEarly = journal.isFinished() || awaitsCount;
        if (awaitsCount) {
            query.count(tasks).ifPresent(console::info);
        }
    }
}
