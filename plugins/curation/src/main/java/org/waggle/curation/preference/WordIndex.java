package org.waggle.curation.preference;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Finds the texts that are most similar to a query, by the cosine of their TF-IDF vectors. As in scikit-learn, a word
 * that occurs in d of n texts has the weight {@code count · (1 + ln((1 + n) / (1 + d)))}. Thread-safe.
 */
final class WordIndex {
    /** Chinese and Japanese have no spaces, so each ideograph counts as a word. */
    private static final Pattern WORD = Pattern.compile("(?U)\\p{IsIdeographic}|[\\w&&\\P{IsIdeographic}]+");

    private final Map<String, List<Occurrence>> occurrences = new HashMap<>();
    private final double[] squaredNorms;

    private record Occurrence(int text, int count) {}

    WordIndex(List<String> texts) {
        squaredNorms = new double[texts.size()];
        IntStream.range(0, texts.size())
                .forEach(text -> counts(texts.get(text))
                        .forEach((word, count) -> occurrences
                                .computeIfAbsent(word, any -> new ArrayList<>())
                                .add(new Occurrence(text, count))));
        for (List<Occurrence> word : new TreeMap<>(occurrences).values()) {
            double weight = squaredIdf(word);
            word.forEach(each -> squaredNorms[each.text()] += weight * each.count() * each.count());
        }
    }

    /**
     * Returns the indices of up to {@code count} texts, the most similar first. Of two equal ones, the earlier wins.
     */
    List<Integer> nearest(String query, int count) {
        double[] similarities = new double[squaredNorms.length];
        counts(query).forEach((word, times) -> {
            List<Occurrence> found = occurrences.getOrDefault(word, List.of());
            double weight = times * squaredIdf(found);
            found.forEach(
                    each -> similarities[each.text()] += weight * each.count() / Math.sqrt(squaredNorms[each.text()]));
        });
        return IntStream.range(0, similarities.length)
                .boxed()
                .sorted(Comparator.comparingDouble(text -> -similarities[text]))
                .limit(count)
                .toList();
    }

    private double squaredIdf(List<Occurrence> word) {
        double idf = 1 + StrictMath.log((1.0 + squaredNorms.length) / (1 + word.size()));
        return idf * idf;
    }

    private static SortedMap<String, Integer> counts(String text) {
        SortedMap<String, Integer> counts = new TreeMap<>();
        WORD.matcher(text.toLowerCase(Locale.ROOT))
                .results()
                .forEach(word -> counts.merge(word.group(), 1, Integer::sum));
        return counts;
    }
}
