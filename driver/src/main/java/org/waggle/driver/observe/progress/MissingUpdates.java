package org.waggle.driver.observe.progress;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.failure.RunException;
import org.waggle.common.message.Term;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.ScheduledRecipe;
import org.waggle.common.warning.Warning;
import org.waggle.common.warning.WarningKind;
import org.waggle.driver.observe.metrics.MetricsLine;

/** Finds phases that were meant to train the model, but did not change it. */
public final class MissingUpdates {
    /** What the message of a run that {@link #require} has failed says. */
    public static final String UNCHANGED = "the model is unchanged";

    /** A run with fewer steps only tests the setup. */
    public static final int CONCLUSIVE_STEPS = 5;

    private static final int CUT_OFF_STEPS = 10;

    private MissingUpdates() {}

    /** Returns a warning for each training phase that has begun and made no update, given the run's metrics. */
    public static List<Warning> of(List<PhaseRecipe> phases, List<MetricsLine> lines) {
        return phases.stream()
                .filter(PhaseRecipe::trains)
                .flatMap(phase -> of(phase.name(), lines).stream())
                .toList();
    }

    /**
     * Fails a finished run whose model is still the one that it began with. A run of a few steps only tests the setup,
     * and a series has its gate.
     *
     * @throws RunException with each phase's reason
     */
    public static void require(Recipe run, List<MetricsLine> lines) {
        List<Warning> missing = of(run.phases(), lines);
        boolean isUntrained = !missing.isEmpty()
                && missing.size()
                        == run.phases().stream().filter(PhaseRecipe::trains).count();
        if (isUntrained && lines.size() >= CONCLUSIVE_STEPS && mustUpdate(run)) {
            throw RunException.input(
                    "Cannot finish %s: %s, since %s. The run's folder keeps its report and samples",
                    run.name(),
                    UNCHANGED,
                    missing.stream().map(Warning::message).collect(Collectors.joining(", and ")));
        }
    }

    /**
     * Stops a phase before its next step if its first steps had only truncated completions and made no update. Equal
     * rewards alone prove nothing, since a hard task may be solved later.
     *
     * @param lines the run's metrics so far
     * @throws RunException with the limit to raise
     */
    public static void requireRoom(Recipe run, PhaseRecipe phase, List<MetricsLine> lines) {
        Supplier<Stream<MetricsLine>> steps =
                () -> lines.stream().filter(line -> line.phase().equals(phase.name()) && !line.isInitial());
        Optional<SamplingSettings> sampling =
                phase.sampling().filter(limits -> limits.minTokens() < limits.maxTokens());
        if (sampling.isPresent()
                && phase.trains()
                && mustUpdate(run)
                && steps.get()
                        .allMatch(
                                line -> line.number("completions/clipped_ratio").orElse(0) >= 1)
                && steps.get().count() >= CUT_OFF_STEPS
                && why(phase.name(), lines).isPresent()) {
            throw RunException.input(
                    "Cannot continue phase %s: its first %d steps made no update, and every completion was cut off (raise"
                            + " %s above %d in a new run, or go on with %s)",
                    phase.name(),
                    steps.get().count(),
                    Term.KEY.of("max-tokens"),
                    sampling.get().maxTokens(),
                    Term.ALLOW_WARNINGS.of(
                            Stream.concat(run.warnings().allow().stream(), Stream.of(WarningKind.NO_UPDATE.id()))
                                    .collect(Collectors.joining(","))));
        }
    }

    private static boolean mustUpdate(Recipe run) {
        return run.scheduled() instanceof ScheduledRecipe.None
                && !run.warnings().allow().contains(WarningKind.NO_UPDATE.id());
    }

    /** Returns the warning for one phase, if it has begun and made no update. */
    public static Optional<Warning> of(String phase, List<MetricsLine> lines) {
        return lines.stream().anyMatch(line -> line.phase().equals(phase))
                ? why(phase, lines)
                        .map(why -> WarningKind.NO_UPDATE.of("phase %s made no update: %s".formatted(phase, why)))
                : Optional.empty();
    }

    /** Relies on the gradient norm, which only steps that reach the optimizer log. */
    private static Optional<String> why(String phase, List<MetricsLine> lines) {
        List<MetricsLine> steps = lines.stream()
                .filter(line ->
                        line.phase().equals(phase) && line.number("grad_norm").isPresent())
                .toList();
        if (steps.isEmpty()) {
            return Optional.of("no completion was selected; check its rewards and selector");
        }
        if (steps.stream().allMatch(line -> line.number("grad_norm").orElseThrow() == 0)) {
            return Optional.of(
                    "every gradient was 0; check that its rewards differ, and that not every completion is masked as truncated");
        }
        return steps.stream().allMatch(line -> line.number("lr").orElse(1) == 0)
                ? Optional.of("its learning rate was 0; train for more steps, or set "
                        + Term.KEY_AND_NUMBER.of("optimizer.schedule.warm-up", "0"))
                : Optional.empty();
    }
}
