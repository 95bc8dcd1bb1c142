package org.waggle.driver.table;

import org.slf4j.LoggerFactory;
import org.waggle.common.warning.Warning;

/** Writes the hints of batch inference, which has no console, to the driver's log. */
public final class InferenceHints {
    private InferenceHints() {}

    /** Prints one hint. */
    public static void print(Warning hint) {
        LoggerFactory.getLogger(TableModel.class).warn("{}", hint.line());
    }
}
