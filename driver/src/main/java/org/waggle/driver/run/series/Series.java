package org.waggle.driver.run.series;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import org.apache.hadoop.fs.Path;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.sql.SparkSession;
import org.waggle.common.checkpoint.CheckpointStore;
import org.waggle.common.checkpoint.Lease;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.checkpoint.SeriesFolder;
import org.waggle.common.checkpoint.StoredRun;
import org.waggle.common.data.Records;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.Warning;
import org.waggle.driver.dataset.incremental.ShuffleSize;
import org.waggle.driver.dataset.source.DataOrigin;
import org.waggle.driver.observe.metrics.MetricsLine;
import org.waggle.driver.observe.progress.RunConsole;
import org.waggle.driver.observe.progress.StrictWarnings;
import org.waggle.driver.run.TrainingRun;
import org.waggle.driver.run.journal.Reports;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.train.context.StopSignal;
import org.waggle.driver.train.phase.PhasePlugin;
import org.waggle.driver.train.plan.Lengths;

/**
 * Recurring training with one recipe. Each invocation starts or resumes one run, and is safe to kill at any time: the
 * outcome file marks a run as finished, and promotion and pruning are redone from those files.
 */
public final class Series {
    private final JavaSparkContext spark;
    private final SeriesFolder folder;
    private final Recipe recipe;
    private final RecipeTexts texts;
    private final RunConsole console;
    private final Storage storage;
    private final StopSignal training;
    private volatile boolean stopped;

    /**
     * Opens a series.
     *
     * @param recipe the recipe for its next run
     */
    public Series(JavaSparkContext spark, SeriesFolder folder, Recipe recipe, RecipeTexts texts, RunConsole console) {
        this.spark = spark;
        this.folder = folder;
        this.recipe = recipe;
        this.texts = texts;
        this.console = console;
        this.storage = HadoopSettings.storage(spark);
        this.training = StopSignal.of(spark);
    }

    /** Stops the current invocation from another thread. The next invocation resumes the run. */
    public void stop() {
        stopped = true;
        training.request();
    }

    /**
     * Executes the next run, or completes an unfinished one.
     *
     * @param now files that were modified around this time are left for the next run
     * @param right the lease on the series' folder, which the caller must close
     * @param leases acquires the lease on a run's folder
     * @throws RunException of kind {@link FailureKind#STOPPED} after {@link #stop}
     */
    public SeriesResult next(Instant now, Lease right, BiFunction<Storage, Path, Lease> leases) {
        String metric = RecipeTexts.metric(recipe);
        try {
            SeriesResult outcome = outcome(now, right, leases);
            outcome.write(storage, folder.outcome());
            return outcome;
        } catch (Exception e) {
            // Includes checked exceptions, which Scala does not declare.
            if (stopped && !(e instanceof RunException known && known.kind() == FailureKind.STOPPED)) {
                RunException stop =
                        new RunException(FailureKind.STOPPED, "Stopped (run the same command again to resume)", e);
                new SeriesFailure(storage, folder, stop).record(right, metric, warnings());
                throw stop;
            }
            new SeriesFailure(storage, folder, e).record(right, metric, warnings());
            throw e;
        }
    }

    private SeriesResult outcome(Instant now, Lease right, BiFunction<Storage, Path, Lease> leases) {
        right.check();
        SeriesHistory history = SeriesHistory.of(storage, folder);
        history.promoted().ifPresent(this::point);
        Optional<SeriesResult> nothing = history.open().isPresent() ? Optional.empty() : begin(history, now);
        if (nothing.isEmpty()) {
            finish(history, history.open().orElse(history.next()), leases);
        }
        right.check();
        return nothing.map(outcome -> outcome.with(warnings())).orElseGet(this::finishRun);
    }

    /** Creates the next run's folder, or returns why there is nothing to do. */
    private Optional<SeriesResult> begin(SeriesHistory history, Instant now) {
        NextRun next = new NextRun(spark, recipe, texts, history, console);
        DataOrigin all = next.data();
        Optional<SeriesResult> nothing =
                ShuffleSize.fitting(SparkSession.builder().getOrCreate(), all, () -> next.begin(all, now));
        if (nothing.isPresent()) {
            all.warnings().forEach(console::warn);
            console.enforce(recipe.warnings());
        }
        return nothing;
    }

    private List<Warning> warnings() {
        return console.warnings().stream()
                .map(warning -> new Warning(warning.name(), warning.message()))
                .distinct()
                .toList();
    }

    private void finish(SeriesHistory history, int number, BiFunction<Storage, Path, Lease> leases) {
        RunFolder run = folder.run(number);
        // Otherwise a warning that stopped the run could never be allowed.
        Recipe stored = new StoredRun(storage, run).recipe(PhasePlugin.components(), List.of());
        Recipe own = Records.with(stored.connectedLike(recipe), "warnings", recipe.warnings());
        try (Lease lease = leases.apply(storage, run.lease())) {
            train(run, own, lease);
            SeriesResult outcome = new PromotionGate(
                            spark,
                            recipe,
                            Lengths.of(new CheckpointStore(storage, run.checkpoints()))
                                    .resolve(own),
                            history)
                    .of(number);
            lease.check();
            outcome.with(warnings()).write(storage, folder.outcome(number));
        } catch (RunException e) {
            if (StrictWarnings.caused(e)
                    && new CheckpointStore(storage, run.checkpoints()).latest().isEmpty()) {
                // A run keeps its recipe and its data, so only a new one can pick up the user's correction.
                delete(run);
            }
            throw e;
        }
    }

    /** Updates the promoted model, prunes old runs and returns the last run's outcome. */
    private SeriesResult finishRun() {
        SeriesHistory closed = SeriesHistory.of(storage, folder);
        closed.promoted().ifPresent(this::point);
        prune(closed);
        return closed.last().orElseThrow();
    }

    private void train(RunFolder run, Recipe own, Lease lease) {
        Duration limit = Duration.ofMinutes(RecipeTexts.settings(own).maxMinutes());
        Duration left = limit.minus(spent(run));
        if (!limit.isZero() && left.isNegative() && isSaved(run)) {
            // The outcome has the warnings that the run stored.
            console.open(storage, run);
            return;
        }
        try (TimeLimit clock = limit.isZero()
                ? TimeLimit.none()
                : new TimeLimit(left, training, () -> !lines(run).isEmpty())) {
            train(run, own, lease, clock);
        }
    }

    private void train(RunFolder run, Recipe own, Lease lease, TimeLimit clock) {
        try {
            new TrainingRun(spark, own, run, console, training).run(lease);
        } catch (RunException e) {
            if (e.kind() != FailureKind.STOPPED || stopped || !clock.isOver()) {
                throw e;
            }
        }
    }

    private Duration spent(RunFolder run) {
        double seconds = lines(run).stream()
                .mapToDouble(line -> line.number("time/step").orElse(0))
                .sum();
        return Duration.ofMillis((long) (1000 * seconds));
    }

    private boolean isSaved(RunFolder run) {
        List<MetricsLine> lines = lines(run);
        int last = lines.isEmpty() ? 0 : lines.get(lines.size() - 1).step();
        return last > 0 && TrainingRun.newest(new CheckpointStore(storage, run.checkpoints())) == last;
    }

    private List<MetricsLine> lines(RunFolder run) {
        return Reports.lines(storage, run);
    }

    /**
     * Updates the pointer to the promoted model. It is derived from the outcomes, so a kill between writing an outcome
     * and the pointer is harmless.
     */
    private void point(SeriesResult promoted) {
        SeriesFolder.Promoted wanted = promoted.promoted(recipe.phases().get(0).model());
        if (!folder.promoted(storage).equals(Optional.of(wanted))) {
            folder.promote(storage, wanted);
        }
    }

    private void prune(SeriesHistory history) {
        List<Integer> closed = history.closed().stream().map(SeriesResult::run).toList();
        int keep = RecipeTexts.settings(recipe).keepRuns();
        List<Integer> kept = closed.subList(Math.max(0, closed.size() - keep), closed.size());
        int promoted = history.promoted().map(SeriesResult::run).orElse(0);
        for (int run : folder.runs(storage)) {
            if (run < kept.get(0)
                    && run != promoted
                    && !new CheckpointStore(storage, folder.run(run).checkpoints()).keepsAny()) {
                delete(folder.run(run));
            }
        }
    }

    private void delete(RunFolder run) {
        // Delete the recipe first, so that a partly deleted folder is not taken for a run.
        storage.delete(run.recipe());
        storage.delete(run.root());
    }
}
