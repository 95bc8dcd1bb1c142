package org.waggle.driver.dataset.reader;

import com.univocity.parsers.csv.CsvParser;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.waggle.driver.dataset.format.DatasetFormats;

/**
 * The lines above the header of a CSV file, if any.
 *
 * @param length their characters
 * @param isCertain whether each has fewer values than the header, and so is no row of the table
 */
record CsvTitle(int lines, int length, boolean isCertain) {
    private static final int MAX_RECORDS = 20;
    private static final Pattern LINE_END = Pattern.compile("\r\n|\r|\n");

    /**
     * Searches the start of a file for the first header under any separator.
     *
     * @param wanted the columns that the header must have; if empty, it must have a usual name of the prompt's
     */
    static Optional<CsvTitle> find(String head, List<String> separators, Set<String> wanted) {
        return separators.stream()
                .flatMap(separator -> find(head, separator, wanted).stream())
                .min(Comparator.comparingInt(CsvTitle::lines));
    }

    private static Optional<CsvTitle> find(String head, String separator, Set<String> wanted) {
        CsvParser parser = CsvDialect.parser(head, separator);
        try {
            int widest = 0;
            for (int i = 0; i < MAX_RECORDS; i++) {
                int lines = (int) parser.getContext().currentLine();
                @Nullable String[] record = parser.parseNext();
                if (record == null) {
                    break;
                }
                List<String> values = Arrays.stream(record)
                        .filter(Objects::nonNull)
                        .filter(value -> !value.isBlank())
                        .toList();
                if (wanted.isEmpty()
                        ? values.stream().anyMatch(DatasetFormats::namesPrompt)
                        : CsvHeader.of(record, wanted).missing(wanted).isEmpty()) {
                    return Optional.of(new CsvTitle(lines, length(head, lines), widest < values.size()));
                }
                widest = Math.max(widest, values.size());
            }
            return Optional.empty();
        } finally {
            parser.stopParsing();
        }
    }

    private static int length(String text, int lines) {
        return LINE_END.matcher(text)
                .results()
                .limit(lines)
                .mapToInt(MatchResult::end)
                .max()
                .orElse(0);
    }
}
