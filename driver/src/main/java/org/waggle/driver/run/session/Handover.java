package org.waggle.driver.run.session;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.hadoop.fs.Path;
import org.waggle.common.checkpoint.CheckpointStore;
import org.waggle.common.checkpoint.Manifest;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.driver.observe.metrics.MetricsLine;

/**
 * Tells which checkpoint of a phase the later phases use. The manifest of the phase's last step records the choice as
 * its {@linkplain Manifest#resultStep result}, so a resumed run never chooses again.
 */
public final class Handover {
    private final CheckpointStore store;
    private final Set<Integer> lastSteps = new HashSet<>();

    /**
     * Opens the handovers of a run.
     *
     * @param run the whole run, with the steps of all phases
     */
    public Handover(Recipe run, CheckpointStore store) {
        this.store = store;
        long end = 0;
        for (PhaseRecipe phase : run.phases()) {
            end += phase.steps();
            if (run.checkpoints().handsOnBest(phase, run)) {
                lastSteps.add(Recipe.limitedSteps(end));
            }
        }
    }

    /** Returns the checkpoint that replaces the weights after a step, if that has ended a phase past its best. */
    public Optional<Manifest> replacing(int step) {
        boolean hasEnded = lastSteps.contains(step)
                && step <= store.latest().map(Manifest::endedStep).orElse(0);
        int best = hasEnded ? store.at(step).resultStep() : step;
        return best == step ? Optional.empty() : Optional.of(store.at(best));
    }

    /** Returns the folder of the checkpoint whose model the steps after this one use. */
    public Path folder(int step) {
        return store.folder(replacing(step).map(Manifest::step).orElse(step));
    }

    /**
     * Returns the metrics without those of the steps that a handover has undone. The run's result must be automatic:
     * then the last manifest of an earlier phase names another step only if it hands that on.
     */
    public static List<MetricsLine> withoutUndone(List<MetricsLine> lines, CheckpointStore store) {
        Map<String, Integer> lastSteps =
                lines.stream().collect(Collectors.toMap(MetricsLine::phase, MetricsLine::step, Math::max));
        int latest = lines.isEmpty() ? 0 : lines.get(lines.size() - 1).step();
        List<Manifest> ends = store.list().stream()
                .filter(last -> lastSteps.containsValue(last.step()) && last.step() < latest)
                .toList();
        return lines.stream()
                .filter(line -> line.isInitial()
                        || ends.stream()
                                .noneMatch(last -> last.resultStep() < line.step() && line.step() <= last.step()))
                .toList();
    }

    /** Returns the console's line about a checkpoint that is {@link #replacing} the last of its phase. */
    public static String line(Manifest best) {
        return "later phases start from the model of step %d, the best checkpoint of phase %s"
                .formatted(best.step(), best.phase());
    }
}
