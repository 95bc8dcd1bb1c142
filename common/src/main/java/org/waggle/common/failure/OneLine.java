package org.waggle.common.failure;

import com.google.common.base.Throwables;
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
        return of(String.valueOf(Throwables.getRootCause(failure).getMessage()));
    }
}
