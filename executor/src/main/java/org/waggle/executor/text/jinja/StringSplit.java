package org.waggle.executor.text.jinja;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Python's {@code str.split} and {@code str.rsplit}: at a separator, or, without one, at runs of whitespace. */
final class StringSplit {
    private StringSplit() {}

    static List<Object> forwards(String text, Arguments arguments) {
        long max = maxSplits(arguments);
        return arguments.value(0, "sep", NoneValue.NONE) == NoneValue.NONE
                ? atSpace(text, max)
                : atSeparator(text, separator(arguments), max);
    }

    /** Implements {@code rsplit} by splitting the reversed string. */
    static List<Object> backwards(String text, Arguments arguments) {
        long max = maxSplits(arguments);
        List<Object> parts = arguments.value(0, "sep", NoneValue.NONE) == NoneValue.NONE
                ? atSpace(reversed(text), max)
                : atSeparator(reversed(text), reversed(separator(arguments)), max);
        parts.replaceAll(part -> reversed((String) part));
        Collections.reverse(parts);
        return parts;
    }

    private static String reversed(String text) {
        return new StringBuilder(text).reverse().toString();
    }

    private static long maxSplits(Arguments arguments) {
        int given = arguments.integer(1, "maxsplit", -1);
        return given < 0 ? Long.MAX_VALUE : given;
    }

    private static String separator(Arguments arguments) {
        String separator = arguments.text(0, "sep");
        if (separator.isEmpty()) {
            throw TemplateFailure.of("split with an empty separator");
        }
        return separator;
    }

    private static List<Object> atSeparator(String text, String separator, long max) {
        List<Object> parts = new ArrayList<>();
        int from = 0;
        for (int at = text.indexOf(separator); at >= 0 && parts.size() < max; at = text.indexOf(separator, from)) {
            parts.add(text.substring(from, at));
            from = at + separator.length();
        }
        parts.add(text.substring(from));
        return parts;
    }

    private static List<Object> atSpace(String text, long max) {
        List<Object> parts = new ArrayList<>();
        int from = run(text, 0, true);
        while (from < text.length() && parts.size() < max) {
            int end = run(text, from, false);
            parts.add(text.substring(from, end));
            from = run(text, end, true);
        }
        if (from < text.length()) {
            parts.add(text.substring(from));
        }
        return parts;
    }

    /** Returns the end of a run of whitespace, or of non-whitespace if {@code space} is false. */
    private static int run(String text, int from, boolean space) {
        int end = from;
        while (end < text.length() && PythonText.isSpace(text.charAt(end)) == space) {
            end++;
        }
        return end;
    }
}
