package org.waggle.driver.dataset.unread;

import java.io.Serializable;
import org.waggle.common.warning.WarningKind;

/**
 * A part of a row that may not reach the model as it was meant.
 *
 * @param name the key, role or column
 */
record Finding(Kind kind, String name) implements Serializable {
    /** What a finding is about. Kinds that have the same warning share its message. */
    enum Kind {
        KEY("key", WarningKind.UNREAD_MESSAGE_KEYS),
        PART_KEY("content part key", WarningKind.UNREAD_MESSAGE_KEYS),
        PART_TYPE("content part type", WarningKind.UNREAD_MESSAGE_KEYS),
        VARIABLE("template variable", WarningKind.UNREAD_MESSAGE_KEYS),
        ROLE("role", WarningKind.UNKNOWN_ROLES),
        CONTENT("the content of role", WarningKind.STRUCTURE_AS_TEXT),
        COLUMN("column", WarningKind.STRUCTURE_AS_TEXT);

        private final String label;
        private final WarningKind warning;

        Kind(String label, WarningKind warning) {
            this.label = label;
            this.warning = warning;
        }

        String label() {
            return label;
        }

        WarningKind warning() {
            return warning;
        }
    }
}
