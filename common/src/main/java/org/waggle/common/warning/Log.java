package org.waggle.common.warning;

import java.util.function.Consumer;
import org.waggle.common.message.Term;

/**
 * Receives lines of information, and warnings. A run's log also stores its warnings, so pass a log on as it is: a
 * lambda around it would reduce them to lines.
 */
@FunctionalInterface
public interface Log extends Consumer<String> {
    /** The prefix of a printed {@link #note}. */
    String NOTE = "note: ";

    /** Reports a warning, by default as its printed line. */
    default void warn(Warning warning) {
        accept(warning.line());
    }

    /**
     * Prints a remark about a run that is correct as it is, such as that it will take long. A note has no name, is not
     * stored, and never stops a strict run. The empty string is no note.
     */
    default void note(String text) {
        if (!text.isEmpty()) {
            accept(NOTE + Term.plain(text));
        }
    }

    /** Prints how far some long work has come. Any thread may call this. */
    default void progress(String line) {
        accept(line);
    }

    /** Returns a log that shows only progress, for work whose lines and warnings are reported later. */
    default Log progressOnly() {
        Log shown = this;
        return new Log() {
            @Override
            public void accept(String line) {}

            @Override
            public void progress(String line) {
                shown.progress(line);
            }
        };
    }
}
