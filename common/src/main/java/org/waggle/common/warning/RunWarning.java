package org.waggle.common.warning;

import java.io.Serializable;

/**
 * A warning as a run stores it.
 *
 * @param name the stable name of its kind
 * @param message what was found, where, and what to do
 * @param step the step that it is about, or 0 if it is about the run as a whole
 */
public record RunWarning(String name, String message, int step) implements Serializable {
    /** Places a warning at a step. */
    public static RunWarning at(int step, Warning warning) {
        return new RunWarning(warning.name(), warning.text(), step);
    }

    /** Returns the message, preceded by its step if it has one. */
    public String located() {
        return step == 0 ? message : "step %,d: %s".formatted(step, message);
    }
}
