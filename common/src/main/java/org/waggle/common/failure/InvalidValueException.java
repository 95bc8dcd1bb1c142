package org.waggle.common.failure;

import org.waggle.common.message.Term;

/** Thrown for an invalid user-supplied value, with the message {@code Invalid key: value (rule)}. */
public final class InvalidValueException extends IllegalArgumentException {
    private final String key;
    private final String marked;

    /** Creates the error {@code Invalid key: reason}. */
    public InvalidValueException(String key, String reason) {
        this.key = key;
        this.marked = Secrets.redact("Invalid %s: %s".formatted(key, reason));
    }

    /** Returns the value's key, by which a recipe reader finds its line. */
    public String key() {
        return key;
    }

    /** Returns the message with the settings that it names as data. */
    public String marked() {
        return marked;
    }

    @Override
    public String getMessage() {
        return Term.plain(marked);
    }
}
