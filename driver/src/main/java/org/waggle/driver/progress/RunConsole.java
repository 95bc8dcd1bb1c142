package org.waggle.driver.progress;

import java.io.PrintStream;
import org.waggle.driver.progress.ProgressDisplay.Surface;

/**
 * A run's console output.
 *
 * @param out receives progress and messages
 * @param surface whether the output supports a progress bar
 */
public record RunConsole(PrintStream out, Surface surface) {
    /** Prints a line. */
    public void info(String message) {
        out.println(message);
    }

    /** Prints a line that starts with {@code warning:}. */
    public void warn(String message) {
        out.println("warning: " + message);
    }
}
