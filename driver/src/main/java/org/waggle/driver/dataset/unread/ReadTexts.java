package org.waggle.driver.dataset.unread;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.waggle.common.storage.CellJson;
import org.waggle.common.storage.Json;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.schema.ColumnPath;

/**
 * The values of a row's columns that have a role. Many datasets repeat them in other columns, which then add nothing.
 *
 * @param texts the stripped strings, numbers and booleans
 */
record ReadTexts(List<String> texts) {
    /** A shorter text may be part of another by chance. */
    private static final int QUOTED_CHARACTERS = 8;

    /** Bounds the search in a row of very many or very long values. */
    private static final int COMPARED = 256;

    private static final Set<String> NOTHING = Set.of("", "None", "null", "NULL", "nan", "NaN", "N/A");

    private static final Pattern NUMBER = Pattern.compile("\\d+(\\.\\d+)?");

    static ReadTexts of(JsonNode row, Collection<String> columns) throws BadRow {
        List<String> texts = new ArrayList<>();
        for (String column : columns) {
            texts.addAll(leaves(CellJson.parsed(ColumnPath.value(row, column))));
        }
        return new ReadTexts(texts);
    }

    /** Returns the first strings, numbers and booleans in a value, without the placeholders for a missing one. */
    static Stream<JsonNode> scalars(JsonNode value) {
        return value.isContainerNode()
                ? Json.elements(value).flatMap(ReadTexts::scalars).limit(COMPARED)
                : Stream.of(value)
                        .filter(scalar -> !NOTHING.contains(scalar.asText().strip()));
    }

    /** Returns the {@link #scalars} as stripped texts. */
    static List<String> leaves(JsonNode value) {
        return scalars(value).map(scalar -> scalar.asText().strip()).toList();
    }

    /** Whether a text repeats what is read: it is one of these texts or part of one, or was rendered from them all. */
    boolean has(String text) {
        if (text.length() < QUOTED_CHARACTERS) {
            return texts.contains(text);
        }
        return texts.stream().anyMatch(read -> quotes(read, text))
                || (texts.stream()
                                        .filter(read -> read.length() >= QUOTED_CHARACTERS)
                                        .count()
                                > 1
                        && texts.stream().allMatch(read -> quotes(text, read)));
    }

    /** Whether a short text stands by itself in one of these, as a value does that a script has formatted into it. */
    boolean hasWord(String word) {
        return word.length() < QUOTED_CHARACTERS && texts.stream().anyMatch(read -> hasWord(read, word));
    }

    /** Whether one of these texts names an amount, or has its value in any spelling, as 2.50kg has 2.5. */
    boolean mentions(String name, double amount) {
        return texts.stream()
                .anyMatch(read -> hasWord(read.toLowerCase(Locale.ROOT), name)
                        || NUMBER.matcher(read)
                                .results()
                                .anyMatch(number -> Double.parseDouble(number.group()) == amount));
    }

    private static boolean hasWord(String text, String word) {
        for (int start = text.indexOf(word); start >= 0; start = text.indexOf(word, start + 1)) {
            if (!isAlphanumeric(text, start - 1) && !isAlphanumeric(text, start + word.length())) {
                return true;
            }
        }
        return false;
    }

    private static boolean isAlphanumeric(String text, int index) {
        return index >= 0 && index < text.length() && Character.isLetterOrDigit(text.charAt(index));
    }

    private static boolean quotes(String whole, String part) {
        if (part.length() <= COMPARED) {
            return whole.contains(part);
        }
        int start = whole.indexOf(part.substring(0, COMPARED));
        return start >= 0 && whole.startsWith(part, start);
    }
}
