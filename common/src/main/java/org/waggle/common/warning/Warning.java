package org.waggle.common.warning;

import java.io.Serializable;
import org.waggle.common.failure.RunException;
import org.waggle.common.message.Term;

/**
 * Something that is probably not what the user meant, but does not stop a run. Create one with {@link WarningKind#of}.
 *
 * @param name the stable name of its kind; a stored warning may have a name that this version does not know
 * @param message what was found, where, and what to do, with any {@link Term}s still marked
 */
public record Warning(String name, String message) implements Serializable {
    /** The prefix of most printed warnings. */
    private static final String HINT = "hint: ";

    /** Returns the message in the command line's words. */
    public String text() {
        return Term.plain(message);
    }

    /**
     * Returns this warning, for work that uses a model outside a run.
     *
     * @throws RunException if its kind {@link WarningKind#stopsInference stops inference}, and is not allowed
     */
    public Warning ofInference() {
        WarningKind.named(name)
                .filter(kind -> kind.stopsInference() && !kind.isAllowedInInference())
                .ifPresent(kind -> {
                    throw RunException.input("Cannot continue: %s; %s", message, kind.howToAllow());
                });
        return this;
    }

    /** Returns the printed form: the message after {@code hint:} or {@code warning:}. */
    public String line() {
        boolean isFault = WarningKind.named(name).filter(WarningKind::isFault).isPresent();
        return (isFault ? "warning: " : HINT) + text();
    }
}
