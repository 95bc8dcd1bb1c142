package org.waggle.common.failure;

import java.util.regex.Pattern;

/** Flattens external text for use in a one-line message. */
public final class OneLine {
    private static final Pattern BREAKS = Pattern.compile("\\s*\\R\\s*");

    private OneLine() {}

    /** Replaces each line break with a space. */
    public static String of(Object text) {
        return BREAKS.matcher(String.valueOf(text)).replaceAll(" ");
    }

    /** Returns the root cause's message as one line. */
    public static String ofRoot(Throwable failure) {
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        return of(String.valueOf(root.getMessage()));
    }
}
