package org.waggle.driver.dataset.format;

import org.waggle.driver.dataset.schema.BadRow;

/** A tied or half-empty pair of a published dataset. It is counted and dropped, whatever {@code task.invalid} is. */
public final class NoPreference extends BadRow {
    private static final long serialVersionUID = 1;

    NoPreference() {
        super("the pair is tied, or one completion is empty");
    }
}
