package org.waggle.driver.observe.progress;

import java.io.PrintStream;
import java.util.function.BooleanSupplier;
import me.tongfei.progressbar.ConsoleProgressBarConsumer;

/** Draws the progress bar's line, but stops at JVM shutdown so that it cannot overwrite the final messages. */
final class BarLine extends ConsoleProgressBarConsumer {
    private final BooleanSupplier leaving;

    BarLine(PrintStream out, BooleanSupplier leaving) {
        super(out);
        this.leaving = leaving;
    }

    @Override
    public void accept(String drawn) {
        if (!leaving.getAsBoolean()) {
            super.accept(drawn);
        }
    }

    /**
     * Does nothing. {@link #end} finishes the line instead, because a bar closed before its first tick never calls
     * this.
     */
    @Override
    public void close() {}

    /** Ends the line, so that later output starts on a new one. */
    void end() {
        if (!leaving.getAsBoolean()) {
            super.close();
        }
    }
}
