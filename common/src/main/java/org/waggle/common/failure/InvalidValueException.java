package org.waggle.common.failure;

/** Thrown for an invalid user-supplied value, with the message {@code Invalid key: value (rule)}. */
public final class InvalidValueException extends IllegalArgumentException {
    InvalidValueException(String message) {
        super(Secrets.redact(message));
    }
}
