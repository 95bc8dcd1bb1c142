package org.waggle.common.failure;

import com.fasterxml.jackson.databind.node.TextNode;
import com.google.common.base.Throwables;
import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Matcher;
import org.waggle.common.message.PythonWording;
import org.waggle.common.message.Term;

/**
 * Waggle's general exception: a failure kind, and a user-facing message that explains what failed, where, and how to
 * fix it. {@link Secrets} are redacted from the message.
 */
public final class RunException extends RuntimeException {
    private final FailureKind kind;
    private final String marked;

    /** Puts Python's wording into the stack trace, which is all that Spark Connect passes on from a failed task. */
    private static final class InPython extends RuntimeException {
        InPython(String message) {
            super(new TextNode(message).toString(), null, false, false);
        }
    }

    /** A failure with a message of one sentence. */
    public RunException(FailureKind kind, String message) {
        super(Secrets.redact(Term.plain(String.valueOf(message))));
        this.kind = kind;
        this.marked = Secrets.redact(String.valueOf(message));
        String python = PythonWording.DEFAULT.of(marked);
        if (!python.equals(getMessage())) {
            addSuppressed(new InPython(python));
        }
    }

    /** A failure with the exception that led to it. If the message quotes that of its cause, it keeps its terms. */
    public RunException(FailureKind kind, String message, Throwable cause) {
        this(kind, quoting(String.valueOf(message), cause));
        initCause(cause);
    }

    private static String quoting(String message, Throwable cause) {
        if (cause instanceof InvalidValueException invalid) {
            return message.replace(Term.plain(invalid.marked()), invalid.marked());
        }
        return cause instanceof RunException known ? message.replace(Term.plain(known.marked), known.marked) : message;
    }

    /** Creates an error for invalid user input. Non-numeric arguments are flattened to one line. */
    public static RunException input(String format, Object... arguments) {
        Object[] shown = Arrays.stream(arguments)
                .map(argument -> argument instanceof Number ? argument : Term.path(OneLine.of(argument)))
                .toArray();
        return new RunException(FailureKind.INPUT, format.formatted(shown));
    }

    /** Creates the error for an interrupted wait, and restores the thread's interrupt status. */
    public static RunException interrupted(FailureKind kind, String message, InterruptedException cause) {
        Thread.currentThread().interrupt();
        return new RunException(kind, message, cause);
    }

    /** Returns the outermost failure of this class among an exception and its causes, as Spark wraps those of tasks. */
    public static Optional<RunException> in(Throwable failure) {
        return Throwables.getCausalChain(failure).stream()
                .filter(RunException.class::isInstance)
                .map(RunException.class::cast)
                .findFirst();
    }

    /** Returns the message with the settings that it names as data, for use in another failure's message. */
    public String marked() {
        return marked;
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
        return new RunException(kind, marked.replaceFirst("(?md)$", Matcher.quoteReplacement(suffix)), this);
    }
}
