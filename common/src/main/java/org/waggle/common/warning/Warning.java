package org.waggle.common.warning;

import java.io.Serializable;

/**
 * Something that is probably not what the user meant, but does not stop a run. Create one with {@link WarningKind#of}.
 *
 * @param name the stable name of its kind; a stored warning may have a name that this version does not know
 * @param message what was found, where, and what to do
 */
public record Warning(String name, String message) implements Serializable {
    /** The prefix of most printed warnings. */
    public static final String HINT = "hint: ";

    /** Returns the printed form: the message after {@code hint:} or {@code warning:}. */
    public String line() {
        boolean isFault = WarningKinds.named(name).filter(WarningKind::isFault).isPresent();
        return (isFault ? "warning: " : HINT) + message;
    }
}
