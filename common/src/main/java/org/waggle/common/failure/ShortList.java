package org.waggle.common.failure;

import java.util.Collection;
import java.util.stream.Collectors;

/** Shortens a list for use in a one-line message. */
public final class ShortList {
    private ShortList() {}

    /** Joins the first items and counts the rest, as in {@code a, b and 3 more}. */
    public static String of(Collection<String> items, int shown) {
        return items.stream().limit(shown).collect(Collectors.joining(", "))
                + (items.size() > shown ? " and %,d more".formatted(items.size() - shown) : "");
    }
}
