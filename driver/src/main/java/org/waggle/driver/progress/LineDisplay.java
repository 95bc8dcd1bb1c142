package org.waggle.driver.progress;

import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;
import org.waggle.driver.metrics.MetricsLine;
import org.waggle.driver.progress.ProgressDisplay.Progress;

/**
 * Prints plain lines, one for each step. Of a long run's fast steps it prints one every ten seconds, and those that
 * begin a phase, evaluate or come last.
 */
final class LineDisplay extends ProgressDisplay {
    private static final int LONG_RUN_STEPS = 100;
    private static final Duration PAUSE = Duration.ofSeconds(10);

    private final PrintStream out;
    private final InstantSource clock;
    private Instant due = Instant.MIN;
    private String phase = "";
    private @Nullable StepView skipped;

    LineDisplay(PrintStream out, Progress progress, InstantSource clock) {
        super(progress, clock);
        this.out = out;
        this.clock = clock;
    }

    /** A message follows the step that it is about. */
    @Override
    public synchronized void printLine(String text) {
        printSkipped();
        out.println(text);
    }

    @Override
    synchronized void draw(StepView view) {
        if (view.totalSteps() <= LONG_RUN_STEPS
                || !clock.instant().isBefore(due)
                || !view.line().phase().equals(phase)
                || view.line().heldOutScore().isPresent()
                || view.line().number(MetricsLine.VALIDATION_LOSS).isPresent()) {
            print(view);
        } else {
            skipped = view;
        }
    }

    private void printSkipped() {
        if (skipped != null) {
            print(skipped);
        }
    }

    private void print(StepView view) {
        out.println(view.text());
        skipped = null;
        phase = view.line().phase();
        due = clock.instant().plus(PAUSE);
    }

    @Override
    public synchronized void close() {
        printSkipped();
        out.flush();
    }
}
