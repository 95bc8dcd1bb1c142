package org.waggle.driver.table;

import org.slf4j.LoggerFactory;

/** Batch inference has no console, so its hints go to the driver's log. */
public final class InferenceHints {
    private InferenceHints() {}

    /** Prints one hint. */
    public static void print(String hint) {
        LoggerFactory.getLogger(TableModel.class).warn("hint: {}", hint);
    }
}
