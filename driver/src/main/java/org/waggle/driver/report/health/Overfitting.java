package org.waggle.driver.report.health;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.warning.WarningKind;
import org.waggle.driver.observe.metrics.NumberText;

/**
 * Warns when the two latest validation losses are above the phase's lowest, while the training loss has fallen since
 * then.
 *
 * @param keepsBest whether the run already keeps its best checkpoint
 * @param harmless the phases that yield their best checkpoint, so that their later steps do no harm
 */
record Overfitting(boolean keepsBest, Set<String> harmless) implements Hint {
    /** The required increase of both losses, as a fraction of the lowest loss. */
    private static final double RISE = 0.02;

    static Overfitting of(Recipe run) {
        return new Overfitting(!run.checkpoints().criterion().metric().isEmpty(), run.phasesYieldingBest());
    }

    @Override
    public boolean appliesTo(PhaseRecipe phase) {
        return !harmless.contains(phase.name());
    }

    @Override
    public WarningKind kind() {
        return WarningKind.OVERFITTING;
    }

    @Override
    public Optional<String> seenIn(RecentMetrics recent) {
        List<RecentMetrics.Validated> all = recent.validations();
        if (all.size() < 3) {
            return Optional.empty();
        }
        RecentMetrics.Validated lowest =
                Collections.min(all, Comparator.comparingDouble(RecentMetrics.Validated::loss));
        RecentMetrics.Validated last = all.get(all.size() - 1);
        boolean hasRisen =
                Math.min(last.loss(), all.get(all.size() - 2).loss()) - lowest.loss() > RISE * Math.abs(lowest.loss());
        if (!hasRisen || last.trainingLoss() >= lowest.trainingLoss()) {
            return Optional.empty();
        }
        String remedy = keepsBest
                ? "train for fewer steps, add data, or use the best checkpoint, which this run keeps"
                : "train for fewer steps, add data, or keep the best checkpoint with checkpoints.best: loss";
        return Optional.of(
                "the validation loss has risen from %s at step %d to %s while the training loss fell: the model is overfitting; %s"
                        .formatted(
                                NumberText.fixed(lowest.loss(), 3),
                                lowest.step(),
                                NumberText.fixed(last.loss(), 3),
                                remedy));
    }
}
