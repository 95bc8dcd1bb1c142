package org.waggle.driver.dataset.format;

import org.waggle.driver.dataset.schema.BadRow;

/**
 * Thrown for a preference pair that is tied or has an empty completion, as found in published datasets. The row is
 * counted and dropped regardless of {@code task.invalid}.
 */
public final class NoPreference extends BadRow {
    private static final long serialVersionUID = 1;

    NoPreference() {
        super("the pair is tied, or one completion is empty");
    }
}
