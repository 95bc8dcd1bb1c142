package org.waggle.common.warning;

import java.util.Locale;
import java.util.Optional;

/**
 * One cause of warnings. Kinds are constants of the enums that {@link WarningKinds} lists. Recipes and stored runs hold
 * their names, so a released constant is never renamed or removed.
 */
public interface WarningKind {
    /** Returns the enum constant's name. */
    String name();

    /** Returns what the warning means and what to do, as Markdown for the troubleshooting page. */
    String explanation();

    /** Returns whether the warning is printed after {@code warning:} instead of {@code hint:}. */
    default boolean isFault() {
        return false;
    }

    /** Returns the stable name, such as {@code unread-columns}. */
    default String id() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Creates a warning of this kind. */
    default Warning of(String message) {
        return new Warning(id(), message);
    }

    /** Creates a warning of this kind from a check that returns the empty string if it finds nothing. */
    default Optional<Warning> ifAny(String message) {
        return message.isEmpty() ? Optional.empty() : Optional.of(of(message));
    }
}
