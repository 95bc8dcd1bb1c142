package org.waggle.driver.train.rollout;

import java.util.regex.Pattern;

/** Puts a text from a dataset or a model on one line of the console. */
public final class Excerpt {
    /** Characters that would break the line, drive a terminal, or make the output of check invalid YAML. */
    private static final Pattern CONTROL = Pattern.compile("[\\p{Cc}\\p{Zl}\\p{Zp}\\x{FFFE}\\x{FFFF}]");

    private Excerpt() {}

    /** Escapes control characters, and shortens a long text to {@code edge} characters at each end. */
    public static String of(String text, int edge) {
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
}
