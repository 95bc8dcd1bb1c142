package org.waggle.driver.run;

import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.CheckpointRecipe;
import org.waggle.common.recipe.Criterion;
import org.waggle.common.recipe.EarlyStopping;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.driver.metrics.MetricsLine;

/**
 * Finds the best step, and decides on early stopping. Both follow from the logged metrics alone, so a resumed run
 * decides as an uninterrupted one does.
 *
 * @param recipe the whole run
 * @param lines the metrics of all finished steps; not empty
 */
record BestStepSelection(Recipe recipe, List<MetricsLine> lines) {
    private static final String EVALUATED = "time/evaluate";

    /** Returns the evaluated step with the best value of {@code checkpoints.best}; on a tie, the earliest. */
    OptionalInt best() {
        Criterion criterion = recipe.checkpoints().criterion();
        OptionalInt best = OptionalInt.empty();
        double highest = Double.NEGATIVE_INFINITY;
        List<MetricsLine> measured = measured(criterion);
        for (MetricsLine line : measured) {
            if (score(criterion, line) > highest && competes(criterion, line, measured.get(measured.size() - 1))) {
                best = OptionalInt.of(line.step());
                highest = score(criterion, line);
            }
        }
        return best;
    }

    /**
     * Returns whether a step is a candidate for the best step. Only evaluator metrics are comparable across phases. If
     * the best checkpoint is the run's result, the step must also have trained the current model.
     */
    private boolean competes(Criterion criterion, MetricsLine line, MetricsLine latest) {
        if (recipe.evaluators().keySet().stream()
                .noneMatch(name -> criterion.metric().startsWith(name + "/"))) {
            return line.phase().equals(latest.phase());
        }
        return recipe.checkpoints().result() == CheckpointRecipe.Result.LAST
                || phase(line).model().equals(phase(last()).model());
    }

    /** Returns why the current phase stops after the last step, if it does. */
    Optional<String> earlyStop() {
        EarlyStopping rule = phase(last()).earlyStopping();
        Criterion criterion = rule.criterion(recipe.checkpoints());
        if (rule.patience() == 0 || last().number(EVALUATED).isEmpty()) {
            return Optional.empty();
        }
        int waited = 0;
        double highest = Double.NEGATIVE_INFINITY;
        for (MetricsLine line : measured(criterion)) {
            if (line.phase().equals(last().phase())) {
                double score = score(criterion, line);
                waited = score - highest > rule.threshold() ? 0 : waited + 1;
                // As in transformers, a gain below the threshold still raises the bar.
                highest = score > highest ? score : highest;
            }
        }
        return waited < rule.patience()
                ? Optional.empty()
                : Optional.of("phase %s stops early after step %,d: %s has not improved (patience %d)"
                        .formatted(last().phase(), last().step(), criterion.metric(), rule.patience()));
    }

    /**
     * Checks that the metrics for early stopping and the best checkpoint are logged, which the recipe alone cannot
     * show. Training metrics are checked at the phase's first update, and others at its first evaluation.
     *
     * @throws RunException if a metric was not logged
     */
    void requireMetrics() {
        PhaseRecipe phase = phase(last());
        CheckpointRecipe checkpoints = recipe.checkpoints();
        if (phase.earlyStopping().patience() > 0) {
            require("early stopping", phase.earlyStopping().criterion(checkpoints));
        }
        boolean isNeeded = checkpoints.result() == CheckpointRecipe.Result.BEST
                || checkpoints.criterion().isOfTraining(recipe);
        if (isNeeded && phase.equals(recipe.phases().get(recipe.phases().size() - 1))) {
            require("the best checkpoint", checkpoints.criterion());
        }
    }

    private void require(String purpose, Criterion criterion) {
        String name = criterion.loggedName(recipe);
        boolean isDue = last().number(criterion.isOfTraining(recipe) ? "grad_norm" : EVALUATED)
                .isPresent();
        if (isDue
                && lines.stream()
                        .noneMatch(line -> line.phase().equals(last().phase())
                                && line.number(name).isPresent())) {
            throw RunException.input(
                    "Invalid metric for %s: %s (phase %s logs %s)",
                    purpose,
                    criterion.metric(),
                    last().phase(),
                    last().numbers().keySet().stream()
                            .filter(key -> !key.matches("(time|memory|driver)/.*"))
                            .map(key -> ("train/" + key).replace("train/eval/", ""))
                            .collect(Collectors.joining(", ")));
        }
    }

    private List<MetricsLine> measured(Criterion criterion) {
        String name = criterion.loggedName(recipe);
        return lines.stream()
                .filter(line ->
                        line.number(EVALUATED).isPresent() && line.number(name).isPresent())
                .toList();
    }

    private double score(Criterion criterion, MetricsLine line) {
        return criterion.score(line.number(criterion.loggedName(recipe)).orElseThrow());
    }

    private MetricsLine last() {
        return lines.get(lines.size() - 1);
    }

    private PhaseRecipe phase(MetricsLine line) {
        return recipe.phases().stream()
                .filter(phase -> phase.name().equals(line.phase()))
                .findFirst()
                .orElseThrow();
    }
}
