package org.waggle.driver.dataset.schema;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.regex.Pattern;
import org.waggle.common.failure.ShortList;

/** Shortens the values and lists that a one-line message quotes. */
public final class Quote {
    /** The number of items that {@link #listed} shows. */
    public static final int ITEMS = 10;

    private static final int CHARACTERS = 60;

    /** Characters that would break the line, drive a terminal, or make the output of check invalid YAML. */
    private static final Pattern CONTROL = Pattern.compile("[\\p{Cc}\\p{Cs}\\p{Zl}\\p{Zp}\\x{FFFE}\\x{FFFF}]");

    private Quote() {}

    /** Returns the start of a value as JSON. */
    public static String of(JsonNode value) {
        return of(value.toString());
    }

    /** Returns the start of a text, on one line. */
    public static String of(String text) {
        String start = text.codePoints().limit(CHARACTERS + 1L).count() <= CHARACTERS
                ? text
                : text.substring(0, text.offsetByCodePoints(0, CHARACTERS)) + "…";
        return CONTROL.matcher(start).replaceAll(" ");
    }

    /** Escapes control characters, and shortens a long text to {@code edge} characters at each end. */
    public static String ends(String text, int edge) {
        return CONTROL.matcher(shortened(text, edge).replace("\n", "\\n").replace("\t", "\\t"))
                .replaceAll(found -> "\\\\u%04x".formatted((int) found.group().charAt(0)));
    }

    private static String shortened(String text, int edge) {
        int length = text.codePointCount(0, text.length());
        return length <= 3 * edge
                ? text
                : "%s ... (%,d more characters) ... %s"
                        .formatted(
                                text.substring(0, text.offsetByCodePoints(0, edge)),
                                length - 2 * edge,
                                text.substring(text.offsetByCodePoints(text.length(), -edge)));
    }

    /** Joins the first items, and counts the rest. */
    public static String listed(List<String> items) {
        return ShortList.of(items, ITEMS);
    }

    /** Returns a count of rows, such as {@code 1 row}. */
    public static String rows(long count) {
        return "%,d %s".formatted(count, count == 1 ? "row" : "rows");
    }
}
