package org.waggle.common.recipe;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.waggle.common.data.Split;

/** Checks that the metrics for the best checkpoint and for early stopping will be measured. */
record CriterionContradictions(Recipe recipe) {
    /** Returns one sentence for each contradiction. */
    List<String> find() {
        List<String> found = new ArrayList<>();
        CheckpointRecipe checkpoints = recipe.checkpoints();
        unknown("checkpoints.best", new Criterion(checkpoints.best(), checkpoints.better()))
                .ifPresent(found::add);
        if (checkpoints.result() == CheckpointRecipe.Result.BEST) {
            unmeasured("checkpoints.result", checkpoints.criterion(), recipe.lastPhase())
                    .ifPresent(found::add);
        }
        for (PhaseRecipe phase : recipe.phases()) {
            EarlyStopping rule = phase.earlyStopping();
            String key = "phases.%s.early-stopping".formatted(phase.name());
            unknown(key + ".metric", new Criterion(rule.metric(), rule.better()))
                    .ifPresent(found::add);
            if (rule.patience() > 0) {
                unmeasured(key, rule.criterion(checkpoints), phase).ifPresent(found::add);
            }
        }
        return found;
    }

    private Optional<String> unknown(String key, Criterion criterion) {
        String metric = criterion.metric();
        return metric.isEmpty()
                        || criterion.isOfTraining(recipe)
                        || recipe.measured().contains(metric)
                ? Optional.empty()
                : Optional.of(Conflict.invalid(
                        key, "%s (must be empty, train/NAME or one of %s)", metric, recipe.measured()));
    }

    private Optional<String> unmeasured(String key, Criterion criterion, PhaseRecipe phase) {
        if (criterion.metric().isEmpty()) {
            return Optional.of(
                    Conflict.invalid(key, "it has no metric that phase %s measures (name one)", phase.name()));
        }
        if (phase.evaluateEvery().equals(Interval.NEVER)) {
            return Optional.of(Conflict.invalid(key, "phase %s never evaluates (set evaluate-every)", phase.name()));
        }
        boolean lacksRows = !criterion.isOfTraining(recipe)
                && !phase.hasOwnTask()
                && recipe.task().size(Split.HELD_OUT) == 0;
        return lacksRows
                ? Optional.of(Conflict.invalid(
                        key, "no rows are held out to measure %s (set task.held-out)", criterion.metric()))
                : Optional.empty();
    }
}
