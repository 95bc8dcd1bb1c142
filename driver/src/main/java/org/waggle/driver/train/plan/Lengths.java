package org.waggle.driver.train.plan;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.waggle.common.checkpoint.CheckpointStore;
import org.waggle.common.checkpoint.Manifest;
import org.waggle.common.data.Records;
import org.waggle.common.recipe.LastBatch;
import org.waggle.common.recipe.Passes;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.TableLength;
import org.waggle.executor.prompt.task.DerivedTask;
import org.waggle.executor.prompt.task.Query;

/**
 * The row counts and early stops that, with the recipe, determine the length of a run's phases. Every checkpoint stores
 * them.
 *
 * @param rows the number of training problems of each phase whose schedule depends on passes over its data
 * @param stopped the number of steps of each phase that stopped early
 */
public record Lengths(Map<String, Long> rows, Map<String, Long> stopped) {
    /** The initial value: no dataset rows have been counted, and no phase has stopped early. */
    public static final Lengths NONE = new Lengths(Map.of(), Map.of());

    private static final String ROWS = "phase_rows";
    private static final String STOPPED = "stopped_early";

    public Lengths {
        rows = new TreeMap<>(rows);
        stopped = new TreeMap<>(stopped);
    }

    /** Returns the lengths stored in a run's latest checkpoint. */
    public static Lengths of(CheckpointStore store) {
        return store.latest().map(Lengths::of).orElse(NONE);
    }

    /** Returns the lengths that a run resumes with. An early stop does not count if its checkpoint is corrupt. */
    public static Lengths ofIntact(CheckpointStore store) {
        Lengths latest = of(store);
        return latest.stopped.isEmpty()
                ? latest
                : store.latestIntact(warning -> {}).map(Lengths::of).orElse(NONE);
    }

    /** Returns the lengths stored in a checkpoint's manifest. */
    private static Lengths of(Manifest manifest) {
        return new Lengths(
                counts(manifest.state().path(ROWS)), counts(manifest.state().path(STOPPED)));
    }

    private static Map<String, Long> counts(JsonNode stored) {
        return stored.properties().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, entry -> entry.getValue().asLong()));
    }

    /** Adds these lengths to a checkpoint's state. */
    public void writeTo(ObjectNode state) {
        rows.forEach((phase, count) -> state.withObject("/" + ROWS).put(phase, count));
        stopped.forEach((phase, count) -> state.withObject("/" + STOPPED).put(phase, count));
    }

    /**
     * Returns whether a phase's batches depend on its dataset size: its length is given in passes over the data, or it
     * does not fill a pass's last batch from the next pass.
     */
    public static boolean followsPasses(PhaseRecipe phase) {
        return phase.passes() > 0 || !(phase.lastBatch().in(phase) instanceof LastBatch.Filled);
    }

    /** Returns a copy that records a phase's row count. */
    public Lengths withRows(PhaseRecipe phase, long count) {
        Map<String, Long> more = new TreeMap<>(rows);
        more.put(phase.name(), count);
        return new Lengths(more, stopped);
    }

    /** Returns a copy in which the given step is the last of its phase. */
    public Lengths stoppedAt(Step step) {
        Map<String, Long> more = new TreeMap<>(stopped);
        more.put(step.phase().name(), (long) step.inPhase());
        return new Lengths(rows, more);
    }

    /** Returns how a phase divides its data into batches. */
    public Passes passes(PhaseRecipe phase) {
        return Passes.of(phase, rows.getOrDefault(phase.name(), Passes.ENDLESS));
    }

    /** Returns the recipe with each phase's actual number of steps filled in, where that number is known. */
    public Recipe resolve(Recipe recipe) {
        return Records.with(
                recipe, "phases", recipe.phases().stream().map(this::resolve).toList());
    }

    private PhaseRecipe resolve(PhaseRecipe phase) {
        int steps = Math.toIntExact(steps(phase));
        return steps == phase.steps() ? phase : (PhaseRecipe) Records.with((Record) phase, "steps", steps);
    }

    /** Returns whether a phase's length follows the rows of a query, which are counted only when the phase begins. */
    public boolean awaitsQuery(PhaseRecipe phase) {
        return phase.steps() == PhaseRecipe.BY_PASSES
                && DerivedTask.source(phase.task()) instanceof Query
                && !phase.replays()
                && !rows.containsKey(phase.name());
    }

    /**
     * Returns the steps of a phase; {@link PhaseRecipe#BY_PASSES} if its rows are still to be counted. The usual number
     * stands in for a phase that {@link #awaitsQuery}, so that the run can be planned up to it.
     */
    public long steps(PhaseRecipe phase) {
        if (awaitsQuery(phase)) {
            return TableLength.USUAL_STEPS;
        }
        boolean isDerived = phase.steps() == PhaseRecipe.BY_PASSES && rows.containsKey(phase.name());
        return stopped.getOrDefault(
                phase.name(), (long) (isDerived ? Recipe.limitedSteps(derived(phase)) : phase.steps()));
    }

    private long derived(PhaseRecipe phase) {
        return TableLength.isOpen(phase)
                ? TableLength.steps(phase, passes(phase))
                : passes(phase).steps(phase.passes());
    }
}
