package org.waggle.common.failure;

import java.util.Arrays;
import java.util.regex.Matcher;

/**
 * Waggle's general exception: a failure kind, and a user-facing message that explains what failed, where, and how to
 * fix it. {@link Secrets} are redacted from the message.
 */
public final class RunException extends RuntimeException {
    private final FailureKind kind;

    /** A failure with a message of one sentence. */
    public RunException(FailureKind kind, String message) {
        super(Secrets.redact(String.valueOf(message)));
        this.kind = kind;
    }

    /** A failure with the exception that led to it. */
    public RunException(FailureKind kind, String message, Throwable cause) {
        super(Secrets.redact(String.valueOf(message)), cause);
        this.kind = kind;
    }

    /** Creates an error for invalid user input. Non-numeric arguments are flattened to one line. */
    public static RunException input(String format, Object... arguments) {
        Object[] shown = Arrays.stream(arguments)
                .map(argument -> argument instanceof Number ? argument : OneLine.of(argument))
                .toArray();
        return new RunException(FailureKind.INPUT, format.formatted(shown));
    }

    /** Returns the category of the failure. */
    public FailureKind kind() {
        return kind;
    }

    /**
     * Returns a copy with a suffix, such as a location, appended to the message's first line. Later lines, such as a
     * traceback, stay after it.
     */
    public RunException withSuffix(String suffix) {
        return new RunException(
                kind, String.valueOf(getMessage()).replaceFirst("(?md)$", Matcher.quoteReplacement(suffix)), this);
    }
}
