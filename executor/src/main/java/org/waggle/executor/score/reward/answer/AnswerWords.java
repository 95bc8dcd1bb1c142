package org.waggle.executor.score.reward.answer;

import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.waggle.common.storage.JarText;

/** The words of {@code words.properties}, by their role, whatever their language. */
final class AnswerWords {
    private static final String LETTER = "[\\p{L}\\p{M}]";

    /** Matches a word of a script in which other words or particles are written next to it without a space. */
    private static final Pattern UNSPACED = Pattern.compile("[\\p{IsHan}\\p{IsHiragana}\\p{IsHangul}\\p{IsThai}].*");

    private static final SortedMap<String, List<String>> WORDS = read();

    private AnswerWords() {}

    private static SortedMap<String, List<String>> read() {
        Properties table = new Properties();
        try {
            table.load(new StringReader(JarText.of(AnswerWords.class, "words.properties")));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new TreeMap<>(table.stringPropertyNames().stream()
                .collect(Collectors.groupingBy(
                        key -> key.substring(key.indexOf('.') + 1),
                        Collectors.flatMapping(
                                key -> Pattern.compile(", ").splitAsStream(table.getProperty(key)),
                                Collectors.toList()))));
    }

    /** Returns a regular expression for any word of a role. Longer words are tried first. */
    static String any(String role) {
        Map<Boolean, String> words = WORDS.subMap(role, role + "/").values().stream()
                .flatMap(List::stream)
                .distinct()
                .sorted(Comparator.comparingInt(String::length).reversed())
                .collect(Collectors.partitioningBy(
                        UNSPACED.asMatchPredicate(), Collectors.mapping(Pattern::quote, Collectors.joining("|"))));
        String spaced = words.getOrDefault(false, "");
        return "(?:%s|(?<!%s)(?:%s)(?!%2$s))".formatted(words.get(true), LETTER, spaced.isEmpty() ? "(?!)" : spaced);
    }

    /** As {@link #any}, in any letter case. That suits no short word, since {@code O} and {@code Dan} are names. */
    static String inAnyCase(String role) {
        return "(?iu:" + any(role) + ")";
    }

    /**
     * Returns the power of ten of a scale word.
     *
     * @throws java.util.NoSuchElementException for any other word
     */
    static int zeros(String word) {
        return WORDS.subMap("scale.", "scale/").entrySet().stream()
                .filter(scale -> scale.getValue().stream().anyMatch(word::equalsIgnoreCase))
                .mapToInt(scale -> Integer.parseInt(scale.getKey().substring("scale.".length())))
                .findFirst()
                .orElseThrow();
    }
}
