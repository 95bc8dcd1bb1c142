package org.waggle.driver.dataset.unread;

import java.io.Serializable;
import org.waggle.common.warning.DataWarning;

/**
 * A part of a row that may not reach the model as it was meant.
 *
 * @param name the key, role or column
 */
record Finding(Kind kind, String name) implements Serializable {
    /** What a finding is about. Kinds that have the same warning share its message. */
    enum Kind {
        KEY("key", DataWarning.UNREAD_MESSAGE_KEYS),
        PART_KEY("content part key", DataWarning.UNREAD_MESSAGE_KEYS),
        PART_TYPE("content part type", DataWarning.UNREAD_MESSAGE_KEYS),
        VARIABLE("template variable", DataWarning.UNREAD_MESSAGE_KEYS),
        ROLE("role", DataWarning.UNKNOWN_ROLES),
        CONTENT("the content of role", DataWarning.STRUCTURE_AS_TEXT),
        COLUMN("column", DataWarning.STRUCTURE_AS_TEXT);

        private final String label;
        private final DataWarning warning;

        Kind(String label, DataWarning warning) {
            this.label = label;
            this.warning = warning;
        }

        String label() {
            return label;
        }

        DataWarning warning() {
            return warning;
        }
    }
}
