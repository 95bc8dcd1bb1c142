package org.waggle.driver.dataset.reader;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Throwables;
import com.univocity.parsers.common.TextParsingException;
import com.univocity.parsers.csv.CsvParser;
import java.io.IOException;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.TextFiles;

/** Reads the rows of a CSV file, skipping blank ones. */
final class CsvRecords implements DataRecord.Reader {
    private final DataText text;
    private final Set<String> wanted;
    private final CsvDialect dialect;
    private final CsvParser parser;
    private final @Nullable String[] names;
    private final CsvHeader header;
    private long lines;

    /**
     * A parsed CSV record.
     *
     * @param values the fields, with null for empty ones
     * @param number the one-based line number where the record starts
     * @param raw the unparsed text
     */
    private record Line(@Nullable String[] values, long number, String raw) {}

    /**
     * Detects the dialect and reads the header.
     *
     * @param file the file name, for error messages
     * @param wanted the column names in the recipe
     * @throws RunException if one of those columns is missing
     */
    CsvRecords(String file, DataText text, Set<String> wanted, char escape) throws IOException {
        this.text = text;
        this.wanted = wanted;
        this.dialect = CsvDialect.of(text.head(), wanted, escape);
        text.skip(dialect.above());
        this.lines = text.head().substring(0, dialect.above()).lines().count();
        this.parser = dialect.parser(text);
        Line first = line();
        names = first == null ? new String[0] : first.values();
        header = CsvHeader.of(names, wanted);
        if (first != null && !TextFiles.isDecoded(first.raw())) {
            throw new IOException(
                    DataRecord.wrong(first.number(), DataRecord.UNDECODABLE).fault());
        }
        if (first != null) {
            requireWanted(file, first);
        }
    }

    private void requireWanted(String file, Line names) {
        String missing = header.missing(wanted).orElse("");
        if (missing.isEmpty()) {
            return;
        }
        CsvTitle.find(text.head(), CsvDialect.SEPARATORS, wanted).ifPresent(title -> {
            throw RunException.input(
                    "Cannot read data %s: its header is in line %d (must be the first line: delete the lines above it)",
                    file, title.lines() + 1);
        });
        throw RunException.input(
                Collections.frequency(Arrays.asList(names.values()), missing) > 1
                        ? "Cannot read data %s: it has several columns '%s' (rename all but one; it has: %s)"
                        : "Cannot read data %s: it has no column '%s' (it has: %s)",
                file,
                missing,
                String.join(", ", header.names()));
    }

    @Override
    public @Nullable DataRecord next() throws IOException {
        Line line = line();
        while (line != null && Arrays.equals(line.values(), names)) {
            // Skip the repeated headers of concatenated files.
            line = line();
        }
        if (line == null) {
            return null;
        }
        if (isOpen(line) || hasStrayQuote(line)) {
            return DataRecord.wrong(line.number(), "it has a quote that is never closed");
        }
        if (!TextFiles.isDecoded(line.raw())) {
            return DataRecord.wrong(line.number(), DataRecord.UNDECODABLE);
        }
        return fits(line) ? record(line) : DataRecord.wrong(line.number(), misfit(line));
    }

    /** Returns the next non-blank record, or null at the end of the file. */
    private @Nullable Line line() throws IOException {
        for (@Nullable String[] values = parsed(); values != null; values = parsed()) {
            Line line = new Line(values, lines + 1, parser.getContext().currentParsedContent());
            lines += line.raw().lines().count();
            text.recordEnds();
            if (!CsvDialect.isBlank(values)) {
                return cleaned(line);
            }
        }
        return null;
    }

    private @Nullable String @Nullable [] parsed() throws IOException {
        try {
            return parser.parseNext();
        } catch (TextParsingException | IllegalStateException e) {
            for (Throwable cause : Throwables.getCausalChain(e)) {
                if (cause instanceof IOException read) {
                    throw read instanceof DataText.OversizedException oversized ? oversized.at(lines + 1) : read;
                }
            }
            throw new IOException("the record starting at line %d has too many values".formatted(lines + 1), e);
        }
    }

    /** Removes the carriage returns that are left over from splitting at LF. */
    private Line cleaned(Line line) {
        @Nullable String[] values = line.values();
        int last = values.length - 1;
        String value = values[last];
        if (value != null
                && value.endsWith("\r")
                && line.raw().endsWith("\r\n")
                && !line.raw().endsWith("\r\"\r\n")) {
            values[last] = value.substring(0, value.length() - 1);
        }
        if (dialect.isWindows()) {
            Arrays.setAll(values, i -> values[i] == null ? null : values[i].replace("\r\n", "\n"));
        }
        return line;
    }

    /**
     * Returns whether the record has a field for every required column, and no value beyond the last named or required
     * column. Such surplus values suggest an unquoted separator in a text.
     */
    private boolean fits(Line line) {
        int last = wanted.stream().mapToInt(header::column).max().orElse(0);
        int length = line.values().length;
        int end = Math.max(header.named(), last + 1);
        return length > last && (length <= end || CsvDialect.isBlank(Arrays.copyOfRange(line.values(), end, length)));
    }

    /** Returns whether an unclosed quote has consumed the rest of the file. */
    private boolean isOpen(Line line) {
        String last = line.values()[line.values().length - 1];
        return parser.getContext().isStopped()
                && last != null
                && last.indexOf('\n') >= 0
                && line.raw().chars().filter(letter -> letter == '"').count() % 2 == 1;
    }

    /**
     * Returns whether a value has run from an unmatched quote into later lines. The parser keeps the opening quote of a
     * value that does not end in one, whereas a value that truly starts with a quote has it escaped.
     */
    private boolean hasStrayQuote(Line line) {
        String escaped = "\"" + dialect.escape() + "\"";
        return Stream.of(line.values())
                        .anyMatch(value -> value != null && value.startsWith("\"") && value.indexOf('\n') >= 0)
                && !line.raw().contains(escaped);
    }

    private String misfit(Line line) {
        return "it has %d values for %d columns (separated by '%s')"
                .formatted(line.values().length, header.names().size(), dialect.separator());
    }

    private DataRecord record(Line line) throws IOException {
        ObjectNode row = LineDecoder.JSON.createObjectNode();
        List<String> names = header.names();
        for (int i = 0; i < names.size(); i++) {
            String value = i < line.values().length ? line.values()[i] : null;
            row.put(names.get(i), value == null || value.isEmpty() ? null : value);
        }
        return DataRecord.of(LineDecoder.JSON.writeValueAsBytes(row), line.number());
    }

    @Override
    public void close() {
        parser.stopParsing();
    }
}
