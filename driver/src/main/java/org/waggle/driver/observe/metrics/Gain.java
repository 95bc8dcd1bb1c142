package org.waggle.driver.observe.metrics;

import java.util.List;
import java.util.Optional;
import org.waggle.common.recipe.Criterion;
import org.waggle.common.recipe.Recipe;

/**
 * What training changed on the held-out set, against the noise of measuring it. The two evaluations use the same rows,
 * but count as independent, so the noise is if anything overstated.
 *
 * @param isLoss whether less of the metric is better, as of the validation loss
 */
public record Gain(ScoreChange.Point before, ScoreChange.Point after, boolean isLoss) {
    /** The relative change of a loss that counts where its noise is unknown. */
    public static final double CLEAR_LOSS_CHANGE = 0.05;

    /** Returns the {@link #verdict} on the model after a step, which it names unless that is the run's last. */
    public static Optional<String> verdictAt(int step, List<MetricsLine> lines) {
        List<MetricsLine> until =
                lines.stream().filter(line -> line.step() <= step).toList();
        String which = until.size() == lines.size() ? "" : "at step %d, ".formatted(step);
        return declines(lines).stream()
                .filter(gain -> gain.after().step() <= step)
                .reduce((earlier, later) -> later)
                .map(gain -> "worse than the starting model at every evaluation: " + which + gain.change())
                .or(() -> of(until).map(gain -> which + gain.verdict()));
    }

    /**
     * Returns the change from the starting model to each evaluation of the last phase if all are for the worse, however
     * slightly; else none. Where the scores are equal, the validation loss decides, as it does for the best checkpoint.
     */
    public static List<Gain> declines(List<MetricsLine> lines) {
        List<Gain> gains = lines.stream()
                .filter(MetricsLine::isInitial)
                .flatMap(start -> lines.stream()
                        .filter(line -> !line.isInitial()
                                && line.phase()
                                        .equals(lines.get(lines.size() - 1).phase()))
                        .map(line -> List.of(start, line)))
                .flatMap(pair ->
                        of(pair).map(gain -> gain.size() == 0 ? ofLoss(pair).orElse(gain) : gain).stream())
                .toList();
        return gains.stream().anyMatch(gain -> gain.size() >= 0) ? List.of() : gains;
    }

    /** Returns the change of a run's score or else of its last phase's validation loss, if it was measured twice. */
    public static Optional<Gain> of(List<MetricsLine> lines) {
        return ScoreChange.of(lines)
                .map(change -> new Gain(change.before(), change.after(), false))
                .or(() -> ofLoss(lines));
    }

    /** Returns the change of a metric from one evaluation to another, if the first has a value and both measured it. */
    public static Optional<Gain> between(MetricsLine before, MetricsLine after, Criterion criterion, Recipe run) {
        String metric = criterion.loggedName(run);
        return Double.isFinite(before.number(metric).orElse(Double.NaN))
                        && after.number(metric).isPresent()
                ? Optional.of(new Gain(
                        ScoreChange.Point.of(before, Accuracy.of(metric, before.numbers())),
                        ScoreChange.Point.of(after, Accuracy.of(metric, after.numbers())),
                        criterion.score(1) < 0))
                : Optional.empty();
    }

    private static Optional<Gain> ofLoss(List<MetricsLine> lines) {
        List<ScoreChange.Point> losses = lines.stream()
                .filter(line -> line.phase().equals(lines.get(lines.size() - 1).phase()))
                .filter(line -> line.number(MetricsLine.VALIDATION_LOSS).isPresent())
                .map(line -> ScoreChange.Point.of(line, Accuracy.of(MetricsLine.VALIDATION_LOSS, line.numbers())))
                .toList();
        return losses.size() < 2
                ? Optional.empty()
                : Optional.of(new Gain(losses.get(0), losses.get(losses.size() - 1), true));
    }

    /** Returns the change, which is positive if the model got better. */
    public double size() {
        return (isLoss ? -1 : 1) * (after.accuracy().value() - before.accuracy().value());
    }

    /** Returns two standard errors of the change; 0 if they are unknown. */
    public double noise() {
        return 2
                * Math.hypot(before.accuracy().standardError(), after.accuracy().standardError());
    }

    private double margin() {
        return noise() == 0 && isLoss
                ? CLEAR_LOSS_CHANGE * Math.abs(before.accuracy().value())
                : noise();
    }

    /** Returns whether the model got better by more than the noise. */
    public boolean isClear() {
        return size() > margin();
    }

    /** Returns whether the model got better by more than half of the noise, which is one standard error. */
    public boolean isLikely() {
        return size() > margin() / 2;
    }

    /** Returns whether the model got worse by more than the noise, or its result is not a number. */
    public boolean isWorse() {
        return !Double.isFinite(size()) || size() < -margin();
    }

    /** Says whether the run worked, without a capital or a full stop. */
    public String verdict() {
        String direction = isWorse() ? "worse" : isClear() ? "better" : "no clear change";
        return (size() == 0 ? "no gain" : direction) + ": " + change();
    }

    private String change() {
        String what = isLoss ? "the validation loss" : "the held-out score";
        if (size() == 0 || !Double.isFinite(size())) {
            return what + (size() == 0 ? " has not changed" : " is not finite");
        }
        String change = "%s %s by %s"
                .formatted(what, (size() > 0) == isLoss ? "fell" : "rose", NumberText.compact(Math.abs(size()), 2));
        if (noise() == 0) {
            return "%s; its noise is unknown, since %s"
                    .formatted(
                            change,
                            isLoss ? "the held-out rows fill only one batch" : "all held-out prompts scored alike");
        }
        return "%s, which %s its noise of %s (two standard errors)"
                .formatted(change, isClear() || isWorse() ? "exceeds" : "is within", NumberText.compact(noise(), 2));
    }
}
