package org.waggle.driver.observe.progress;

import java.io.PrintStream;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;
import org.waggle.driver.observe.metrics.MetricsLine;
import org.waggle.driver.observe.progress.ProgressDisplay.Progress;

/** Prints plain lines for the steps that are {@link StepPace due}, begin a phase, evaluate or come last. */
final class LineDisplay extends ProgressDisplay {
    private final PrintStream out;
    private final StepPace pace;
    private String phase = "";
    private @Nullable StepView skipped;

    LineDisplay(PrintStream out, Progress progress, InstantSource clock) {
        super(progress, clock);
        this.out = out;
        this.pace = new StepPace(clock);
    }

    /** A message follows the step that it is about. */
    @Override
    public synchronized void printLine(String text) {
        printSkipped();
        out.println(text);
    }

    @Override
    synchronized void draw(StepView view) {
        if (pace.isDue(view.totalSteps())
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
        pace.printed();
    }

    @Override
    public synchronized void close() {
        printSkipped();
        out.flush();
    }
}
