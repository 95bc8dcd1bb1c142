package org.waggle.driver.dataset.validation;

import org.waggle.driver.dataset.schema.BadRow;

/**
 * Thrown when no column has a required role. Every row then lacks the value, so dropping invalid rows does not help.
 */
final class MissingRole extends BadRow {
    private static final long serialVersionUID = 1;

    MissingRole(String format, Object... arguments) {
        super(format, arguments);
    }
}
