package org.waggle.driver.run.input;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.apache.spark.api.java.JavaSparkContext;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.data.Split;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.ExchangeRecipe;
import org.waggle.common.recipe.Interval;
import org.waggle.common.recipe.NodeRecipe;
import org.waggle.common.recipe.Passes;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.TableLength;
import org.waggle.common.spi.Task;
import org.waggle.common.warning.Log;
import org.waggle.driver.dataset.Datasets;
import org.waggle.driver.dataset.snapshot.RowSample;
import org.waggle.driver.dataset.snapshot.SnapshotTask;
import org.waggle.driver.observe.metrics.NumberText;
import org.waggle.driver.train.plan.Lengths;
import org.waggle.executor.prompt.task.DerivedTask;
import org.waggle.executor.prompt.task.RowTask;

/** Counts, before the first step, the usable rows of each phase whose schedule depends on passes over its data. */
public final class RowCounts {
    /**
     * Maximum steps of one pass, in a phase whose length is given in passes. A generated task can have billions of
     * problems, and a pass over them is a mistake.
     */
    private static final long MAX_STEPS = 10_000_000;

    private RowCounts() {}

    /**
     * Returns {@code known} with the missing row counts added. Snapshots the data into the run folder if necessary.
     *
     * @param log receives only the progress of a long snapshot
     * @throws RunException if a phase cannot make its configured passes over its data
     */
    public static Lengths of(JavaSparkContext spark, Recipe recipe, RunFolder folder, Lengths known, Log log) {
        Lengths lengths = known;
        for (Recipe part : recipe.parts()) {
            for (PhaseRecipe phase : part.phases()) {
                if (areNeeded(recipe, phase) && !known.awaitsQuery(phase)) {
                    Long stored = known.rows().get(phase.name());
                    long rows = stored == null
                            ? count(phase, tasks(spark, recipe, part, phase, folder, log.progressOnly()))
                            : stored;
                    lengths = validated(recipe, phase, lengths.withRows(phase, rows));
                }
            }
        }
        return lengths;
    }

    /**
     * Returns the line about a phase's length that {@code waggle check} prints; empty if its rows need not or cannot be
     * counted. {@code task} is the first node's task, which has the rows of {@code sample}.
     */
    public static Optional<String> check(Recipe recipe, PhaseRecipe phase, Task task, RowSample sample) {
        // The datasets that nodes have of their own are read only by a run.
        boolean isUnread = !phase.hasOwnTask() && DerivedTask.source(task) instanceof RowTask;
        if (Lengths.NONE.awaitsQuery(phase)) {
            return line(phase, Lengths.NONE);
        }
        if (!areNeeded(recipe, phase) || isUnread) {
            return Optional.empty();
        }
        RowSample taken = DerivedTask.source(task) instanceof SnapshotTask ? sample : RowSample.ALL;
        long rows = taken.scaled(count(phase, List.of(task)));
        return line(phase, validated(recipe, phase, Lengths.NONE.withRows(phase, rows)))
                .map(line -> taken.isAll() ? line : line + " (estimated from the sample)");
    }

    private static boolean areNeeded(Recipe recipe, PhaseRecipe phase) {
        return TableLength.isOpen(phase) || Lengths.followsPasses(phase) || hasPassInterval(recipe, phase);
    }

    private static boolean hasPassInterval(Recipe recipe, PhaseRecipe phase) {
        return phase.evaluateEvery().equals(Interval.PASS)
                || recipe.checkpoints().every().equals(Interval.PASS);
    }

    private static List<Task> tasks(
            JavaSparkContext spark, Recipe recipe, Recipe part, PhaseRecipe phase, RunFolder folder, Log log) {
        if (!phase.hasOwnTask()) {
            return RunData.opened(spark, recipe, folder, log).allNodes().values().stream()
                    .map(NodeRecipe::task)
                    .toList();
        }
        return List.of(
                PhaseData.isQuery(phase)
                        ? phase.task()
                        : new PhaseData(spark, folder, log).opened(recipe, part, phase));
    }

    private static long count(PhaseRecipe phase, List<Task> tasks) {
        if (PhaseData.isQuery(phase)) {
            throw uncountable(phase, "its query has no rows until the phase begins");
        }
        List<Long> sizes = tasks.stream()
                .map(task -> Datasets.forPhase(task, phase).size(Split.TRAIN))
                .distinct()
                .toList();
        if (sizes.size() > 1 && !TableLength.isOpen(phase)) {
            throw uncountable(phase, "the tasks of the nodes differ in size");
        }
        return Collections.max(sizes);
    }

    /** Returns the lengths, or throws a {@link RunException} if the phase cannot make its passes over its rows. */
    public static Lengths validated(Recipe recipe, PhaseRecipe phase, Lengths lengths) {
        Passes passes = lengths.passes(phase);
        boolean countsPasses = phase.steps() == PhaseRecipe.BY_PASSES && phase.passes() > 0;
        if (passes.rows() == Passes.ENDLESS && (countsPasses || hasPassInterval(recipe, phase))) {
            throw uncountable(phase, "its task generates problems without end");
        }
        if (phase.sampling().isPresent() && !(recipe.exchange() instanceof ExchangeRecipe.None)) {
            throw uncountable(phase, "the exchange decides how many problems a node takes");
        }
        if (passes.usedRows() == 0) {
            throw RunException.input(
                    "Cannot train phase %s: its %,d usable rows do not fill a batch of %,d (lower the batch size, or set last-batch: smaller)",
                    phase.name(), passes.rows(), passes.batchSize());
        }
        if (countsPasses && Math.min(passes.stepsPerPass(), lengths.steps(phase)) > MAX_STEPS) {
            throw uncountable(phase, "they would take %,d steps".formatted(lengths.steps(phase)));
        }
        return lengths;
    }

    private static RunException uncountable(PhaseRecipe phase, String reason) {
        return RunException.input(
                "Cannot count the passes of phase %s: %s (give its length and intervals in steps, without last-batch)",
                phase.name(), reason);
    }

    /** Describes the length of a phase as its recipe gives it; empty if its rows were not counted. */
    public static Optional<String> line(PhaseRecipe phase, Lengths lengths) {
        if (lengths.awaitsQuery(phase)) {
            return Optional.of("length of %s: follows the rows of its query, which are counted when it begins"
                    .formatted(phase.name()));
        }
        Passes passes = lengths.passes(phase);
        if (passes.rows() == Passes.ENDLESS) {
            return Optional.empty();
        }
        long steps = lengths.steps(phase);
        long skipped = passes.rows() - passes.usedRows();
        return Optional.of("length of %s: %s, %s passes over %,d rows%s%s"
                .formatted(
                        phase.name(),
                        NumberText.counted(Math.toIntExact(steps), "step"),
                        NumberText.fixed(passes.after(steps), 2),
                        passes.rows(),
                        skipped == 0 ? "" : "; each pass skips a remainder of %,d".formatted(skipped),
                        phase.steps() > 0 && phase.passes() > 0 ? "; steps overrides passes" : ""));
    }
}
