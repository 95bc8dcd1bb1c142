package org.waggle.driver.dataset.reader;

import java.io.IOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds how a CSV file escapes quotes: with a backslash as Spark and Hive do, or by doubling them as in RFC 4180. */
final class CsvEscape {
    /** Matches an escaped quote in a position where the other convention allows none. Group 1 is the backslash. */
    private static final Pattern ESCAPED = Pattern.compile("(\\\\)\"[^,;|\"\\s]|[^,;|\"\\\\\\s]\"\"");

    private static final int ESCAPED_LENGTH = 3;
    private static final Pattern SPARKS_PART = Pattern.compile("part-\\d+-\\p{XDigit}{8}-.*");

    private CsvEscape() {}

    /** Returns the escape character of the file's first escaped quote. Without one, the file's name decides. */
    static char of(PackedFile file) throws IOException {
        try (DataText text = DataText.open(file)) {
            char[] block = new char[DataText.HEAD];
            StringBuilder window = new StringBuilder();
            for (int read = text.read(block); read > 0; read = text.read(block)) {
                Matcher escaped = ESCAPED.matcher(window.append(block, 0, read));
                // Most blocks have neither pair, and looking for them is far faster than the pattern.
                if ((window.indexOf("\"\"") >= 0 || window.indexOf("\\\"") >= 0) && escaped.find()) {
                    return escaped.group(1) == null ? '"' : '\\';
                }
                window.delete(0, Math.max(0, window.length() - ESCAPED_LENGTH));
                text.recordEnds();
            }
        }
        return SPARKS_PART.matcher(file.path().getName()).matches() ? '\\' : '"';
    }
}
