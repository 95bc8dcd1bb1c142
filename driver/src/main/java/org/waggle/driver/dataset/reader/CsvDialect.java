package org.waggle.driver.dataset.reader;

import com.univocity.parsers.csv.CsvParser;
import com.univocity.parsers.csv.CsvParserSettings;
import com.univocity.parsers.csv.UnescapedQuoteHandling;
import java.io.Reader;
import java.io.StringReader;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The delimiter, quoting and line endings of a CSV file.
 *
 * @param escape the character that escapes a quote within a quoted value
 * @param above the number of characters before the header, taken up by a title or a {@code sep=} line
 * @param isPadded whether each separator is followed by a space that is not part of the value
 * @param isWindows whether the first line ends in CRLF. Such a file is split at LF, since later lines may lack the CR
 */
record CsvDialect(String separator, char escape, int above, boolean isPadded, boolean isWindows) {
    static final List<String> SEPARATORS = List.of(",", ";", "\t", "|");

    private static final String NONE = "\0";
    private static final Pattern DECLARED = Pattern.compile("\\A\"?(?i:sep)=([^\"\\r\\n])\"?\\1*+(?:\\r\\n|\\r|\\n)");
    private static final Pattern WINDOWS = Pattern.compile("[^\\r\\n]*+\\r\\n");
    private static final int BUFFER = 1 << 20;
    private static final int MAX_COLUMNS = 20_480;

    /**
     * Detects a file's dialect.
     *
     * @param head the start of the file
     * @param wanted the required columns, or empty if not yet known; the comma is preferred if it yields them all
     */
    static CsvDialect of(String head, Set<String> wanted, char escape) {
        Matcher declared = DECLARED.matcher(head);
        boolean isDeclared = declared.lookingAt();
        List<String> separators = isDeclared ? List.of(declared.group(1)) : SEPARATORS;
        int start = isDeclared ? declared.end() : 0;
        int above = start
                + CsvTitle.find(head.substring(start), separators, wanted)
                        .filter(CsvTitle::isCertain)
                        .map(CsvTitle::length)
                        .orElse(0);
        String table = head.substring(above);
        String separator = separators.stream()
                .filter(each -> !wanted.isEmpty()
                        && CsvHeader.of(header(table, each), wanted)
                                .missing(wanted)
                                .isEmpty())
                .findFirst()
                .orElseGet(() -> separators.stream()
                        .max(Comparator.comparingInt(each -> header(table, each).length))
                        .orElseThrow());
        return fitted(separator, escape, above, table, wanted);
    }

    private static CsvDialect fitted(String found, char escape, int above, String head, Set<String> wanted) {
        @Nullable String[] names = header(head, found);
        // In a single-column file, separator characters are part of the value.
        String separator = names.length == 1 ? NONE : found;
        // A recipe that names a column with its leading space, as stored ones may, keeps the spaces.
        boolean isPadded = names.length > 1
                && Arrays.stream(names).skip(1).allMatch(name -> name != null && name.startsWith(" "))
                && Arrays.stream(names).skip(1).noneMatch(wanted::contains);
        return new CsvDialect(
                separator, escape, above, isPadded, WINDOWS.matcher(head).lookingAt());
    }

    private static @Nullable String[] header(String head, String separator) {
        CsvParser parser = parser(head, separator);
        @Nullable String[] first = parser.parseNext();
        while (first != null && isBlank(first)) {
            first = parser.parseNext();
        }
        parser.stopParsing();
        return first == null ? new String[0] : first;
    }

    static boolean isBlank(@Nullable String[] line) {
        return Arrays.stream(line).allMatch(value -> value == null || value.isBlank());
    }

    /** Starts parsing a whole file. */
    CsvParser parser(Reader file) {
        return parser(file, BUFFER, MAX_COLUMNS);
    }

    /** Starts parsing the start of a file, whose dialect is not yet known. */
    static CsvParser parser(String head, String separator) {
        return new CsvDialect(separator, '"', 0, false, false)
                .parser(new StringReader(head), head.length() + 2, head.length() + 2);
    }

    /** Starts a parser with Spark's settings, except that quoting follows this dialect (RFC 4180 by default). */
    private CsvParser parser(Reader text, int buffer, int maxColumns) {
        CsvParserSettings settings = new CsvParserSettings();
        settings.getFormat().setDelimiter(separator);
        settings.getFormat().setQuoteEscape(escape);
        settings.getFormat().setLineSeparator("\n");
        settings.setLineSeparatorDetectionEnabled(!isWindows);
        settings.setInputBufferSize(buffer);
        settings.setCommentProcessingEnabled(false);
        settings.setIgnoreLeadingWhitespaces(isPadded);
        settings.setIgnoreTrailingWhitespaces(false);
        settings.setReadInputOnSeparateThread(false);
        settings.setSkipEmptyLines(false);
        settings.setMaxColumns(maxColumns);
        settings.setMaxCharsPerColumn(-1);
        settings.setUnescapedQuoteHandling(UnescapedQuoteHandling.STOP_AT_DELIMITER);
        settings.setErrorContentLength(0);
        CsvParser parser = new CsvParser(settings);
        parser.beginParsing(text);
        return parser;
    }
}
