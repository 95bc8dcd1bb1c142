package org.waggle.driver.dataset.validation;

import org.waggle.driver.dataset.schema.BadRow;

/**
 * Thrown for a row whose completion is empty text, as in a few rows of the published Alpaca. The row is counted and
 * dropped regardless of {@code task.invalid}.
 */
final class EmptyCompletion extends BadRow {
    private static final long serialVersionUID = 1;

    EmptyCompletion(String reason) {
        super("%s", reason);
    }
}
