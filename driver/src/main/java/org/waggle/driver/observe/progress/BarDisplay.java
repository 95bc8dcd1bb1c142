package org.waggle.driver.observe.progress;

import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import me.tongfei.progressbar.ProgressBar;
import me.tongfei.progressbar.ProgressBarBuilder;
import me.tongfei.progressbar.ProgressState;
import org.apache.hadoop.util.ShutdownHookManager;
import org.jline.utils.Signals;
import org.jspecify.annotations.Nullable;

/** A progress bar on the terminal's last line. Its time estimate counts down between steps. */
final class BarDisplay extends ProgressDisplay {
    private static final int REFRESH_MILLIS = 500;
    private static final int INTERRUPTED = 130;

    private final PrintStream out;
    private final InstantSource clock;
    private final BarLine line;
    private final ProgressBar bar;
    private volatile @Nullable Drawn drawn;

    private record Drawn(StepView view, Instant when) {}

    BarDisplay(PrintStream out, Progress progress, InstantSource clock) {
        super(progress, clock);
        this.out = out;
        this.clock = clock;
        this.line = new BarLine(out, ShutdownHookManager.get()::isShutdownInProgress);
        this.bar = new ProgressBarBuilder()
                .setInitialMax(progress.totalSteps())
                .setUpdateIntervalMillis(REFRESH_MILLIS)
                .continuousUpdate()
                .setConsumer(line)
                .setRenderer(this::render)
                .build();
        // The first refresh queries the terminal width, which resets Ctrl-C to kill the process
        // at once, so the handler is registered afterwards.
        bar.refresh();
        Signals.register("INT", () -> System.exit(INTERRUPTED));
    }

    private String render(ProgressState state, int width) {
        Drawn last = drawn;
        return last == null
                ? "starting".substring(0, Math.min(width, "starting".length()))
                : last.view.after(Duration.between(last.when, clock.instant())).bar(width);
    }

    @Override
    void draw(StepView view) {
        drawn = new Drawn(view, clock.instant());
        bar.stepTo(view.line().step());
        bar.refresh();
    }

    /** Clears the bar's line and prints the text in a single write, so that the redraw thread cannot interleave. */
    @Override
    public void printLine(String text) {
        out.print("\r\033[K" + text + System.lineSeparator());
        bar.refresh();
    }

    @Override
    public void close() {
        bar.close();
        line.end();
    }
}
