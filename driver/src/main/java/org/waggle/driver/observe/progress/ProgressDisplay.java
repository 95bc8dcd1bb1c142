package org.waggle.driver.observe.progress;

import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.waggle.common.message.Term;
import org.waggle.common.warning.Log;
import org.waggle.driver.observe.metrics.Accuracy;
import org.waggle.driver.observe.metrics.MetricsLine;
import org.waggle.driver.observe.metrics.NumberText;

/** Shows a run's progress after every step: as a bar on a terminal, and otherwise as plain lines. */
public abstract sealed class ProgressDisplay implements AutoCloseable permits BarDisplay, LineDisplay {
    /** Where the output goes. */
    public enum Surface {
        /** A terminal that can redraw a line. */
        TERMINAL,
        /** A file, a pipe or a dumb terminal. */
        LOG;

        /**
         * Detects whether standard output is a terminal. On the JDKs that Spark supports, only a terminal has a
         * console.
         */
        @SuppressWarnings("SystemConsoleNull")
        public static Surface detected() {
            return System.console() != null && !"dumb".equals(System.getenv("TERM")) ? TERMINAL : LOG;
        }
    }

    private static final Duration LONG = Duration.ofHours(1);

    /** Until the JVM has compiled its code, steps are several times slower than they will be. */
    private static final Duration WARM_UP = Duration.ofMinutes(2);

    private final int totalSteps;
    private final InstantSource clock;
    private final EtaEstimator eta;
    private final Instant warm;
    private @Nullable Accuracy accuracy;
    private Optional<MetricsLine> validated = Optional.empty();
    private boolean isLongTold;
    private UnaryOperator<String> wording = Term::plain;

    ProgressDisplay(Progress progress, InstantSource clock) {
        this.totalSteps = progress.totalSteps();
        this.clock = clock;
        this.eta = new EtaEstimator(progress.doneSteps(), clock.instant());
        this.warm = clock.instant().plus(WARM_UP);
    }

    /**
     * Steps of a run.
     *
     * @param doneSteps steps that were done before this process, &gt; 0 after a resume
     * @param totalSteps steps of all phases, &gt;= {@code doneSteps}
     */
    public record Progress(int doneSteps, int totalSteps) {}

    /** Creates the display for an output type. The caller must {@link #close} it, even if the run fails. */
    public static ProgressDisplay on(Surface surface, PrintStream out, Progress progress, InstantSource clock) {
        return switch (surface) {
            case TERMINAL -> new BarDisplay(out, progress, clock);
            case LOG -> new LineDisplay(out, progress, clock);
        };
    }

    /** Sets how the terms in its notes are printed, and returns this display. */
    final ProgressDisplay withWording(UnaryOperator<String> words) {
        wording = words;
        return this;
    }

    /** Shows the evaluation before the first update. */
    public final void showInitial(MetricsLine line) {
        String text = EvaluationText.of(line);
        if (!text.isEmpty()) {
            printLine("before training: " + text);
        }
        EvaluationText.ofSets(line).forEach(set -> printLine("before training on " + set));
    }

    /** Shows a step that has ended. */
    public final void show(MetricsLine line) {
        accuracy = line.heldOutScore().orElse(accuracy);
        validated = line.number(MetricsLine.VALIDATION_LOSS).isPresent()
                ? Optional.of(line)
                : validated.filter(earlier -> earlier.phase().equals(line.phase()));
        eta.ended(line.step(), line.phase(), clock.instant());
        Optional<Duration> left = eta.left(totalSteps);
        draw(new StepView(line, totalSteps, Optional.ofNullable(accuracy), validated, left));
        // The step's line has room for one evaluator, which alone would read as the total of several rewards.
        List<String> scores = line.heldOutScores().stream()
                .map(score -> score.evaluator() + " " + score.text())
                .toList();
        if (scores.size() > 1) {
            printLine("evaluation at step %d: %s".formatted(line.step(), String.join(", ", scores)));
        }
        EvaluationText.ofSets(line)
                .forEach(set -> printLine("evaluation at step %d on %s".formatted(line.step(), set)));
        left.filter(time -> !isLongTold && clock.instant().isAfter(warm) && time.compareTo(LONG) > 0)
                .ifPresent(time -> {
                    isLongTold = true;
                    printLine(wording.apply(isLong(line, time)));
                });
    }

    /** Returns an early note that the run will take long, with settings for a shorter one. */
    private static String isLong(MetricsLine line, Duration left) {
        String phase = "phases." + line.phase();
        String shorter = line.number("completions/count").orElse(0) > 0
                ? Term.SET.of(phase + ".steps=20", phase + ".problems=8", phase + ".sampler.settings.max-tokens=128")
                : Term.SET.of(phase + ".steps=20", phase + ".batch-size=8");
        return Log.NOTE
                + "estimated time remaining is %s; for a short run add %s"
                        .formatted(NumberText.duration(left), shorter);
    }

    /** Prints a line of text, such as a hint, without garbling the bar. */
    public abstract void printLine(String text);

    abstract void draw(StepView view);

    /** Leaves the last state on the screen and releases the terminal. */
    @Override
    public abstract void close();
}
