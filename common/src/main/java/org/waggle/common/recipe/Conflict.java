package org.waggle.common.recipe;

import org.waggle.common.message.Term;

/** Words a contradiction between settings as marked text, which carries the key that it is {@link Term#ABOUT}. */
public final class Conflict {
    private Conflict() {}

    /** Returns {@code Invalid key: reason}, where the reason is a format for the arguments. */
    public static String invalid(String key, String reason, Object... arguments) {
        return Term.ABOUT.of(key) + "Invalid %s: %s".formatted(key, reason.formatted(arguments));
    }

    /** Returns {@code Missing value: key (advice)}. */
    public static String missing(String key, String advice) {
        return Term.ABOUT.of(key) + "Missing value: %s (%s)".formatted(key, advice);
    }
}
