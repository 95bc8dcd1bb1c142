package org.waggle.driver.dataset.unread;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.Serializable;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.waggle.common.data.Problem;
import org.waggle.driver.dataset.schema.Schema;
import org.waggle.executor.prompt.task.RowTask;

/**
 * Compares unread values between rows, and with the replies. It keeps the distinct rows of the prompts with the lowest
 * hashes, which are the same whatever the partitions and the order of the rows.
 */
final class SampledRows implements Serializable {
    private static final long serialVersionUID = 1;

    /** The driver gets this many rows from each partition. */
    private static final int SAMPLED = 512;

    /** An odd factor, which scatters the neighboring hashes of similar texts. */
    private static final int SCATTER = 0x9E3779B9;

    private static final int FEW_ROWS = 3;
    private static final int ROWS_PER_CONFLICT = 10;
    private static final int FACT_CHARACTERS = 32;
    private static final int DRAWN_WORDS = 8;

    /** A word that more than one row in so many shares with its reply is common, as "the" is. */
    private static final int ROWS_PER_RARE_WORD = 20;

    /** If chance would give this many matches, it gives none in one table of fifty. */
    private static final double TELLING_MATCHES = 4;

    private static final double NOISE = 0.1;

    /** The upper half of a key is the hash of the prompt, and the lower that of the rest. */
    private final NavigableMap<Long, Hashes> sample = new TreeMap<>();

    /**
     * The hashes of a row's parts.
     *
     * @param values the unread values, by path
     * @param drawn some words of those values that the reply has and the prompt lacks, by path
     */
    private record Hashes(int prompt, int reply, Map<String, Integer> values, Map<String, List<Integer>> drawn)
            implements Serializable {}

    /** Adds a row, given its unread values by path. */
    void add(Problem problem, Map<String, JsonNode> unread) {
        int prompt = SCATTER * List.of(problem.prompt(), problem.chat()).hashCode();
        String completion = problem.extra().getOrDefault(RowTask.COMPLETION, "");
        int reply = List.of(problem.answer(), completion).hashCode();
        // A number beside a longer reply is more likely a measure of that reply.
        boolean isFact = !problem.answer().isBlank() && problem.answer().length() <= FACT_CHARACTERS;
        Map<String, JsonNode> compared = new HashMap<>(unread);
        compared.values().removeIf(value -> !isFact && Schema.typed(value).isNumber());
        String written =
                problem.extra().getOrDefault(RowTask.CHOSEN, completion.isEmpty() ? problem.answer() : completion);
        Map<String, Integer> values = new HashMap<>();
        compared.forEach((path, value) -> values.put(path, value.hashCode()));
        // The hash of a map is a sum, in which the changes of two values could cancel out.
        int rest = SCATTER * (reply + SCATTER * (written + new TreeMap<>(values)).hashCode());
        long key = ((long) prompt << Integer.SIZE) | Integer.toUnsignedLong(rest);
        if (sample.size() < SAMPLED || key < sample.lastKey()) {
            keep(key, new Hashes(prompt, reply, values, drawn(problem, written, compared)));
        }
    }

    /** A value that has just the words of the reply is a copy of it. */
    private static Map<String, List<Integer>> drawn(Problem problem, String reply, Map<String, JsonNode> unread) {
        Set<String> asked = Wording.terms(problem.prompt() + " " + problem.chat());
        Set<String> written = Wording.terms(reply);
        Map<String, List<Integer>> drawn = new HashMap<>();
        unread.forEach((path, value) -> {
            Set<String> terms = Wording.terms(String.join(" ", ReadTexts.leaves(value)));
            boolean isCopy = terms.equals(written);
            List<Integer> taken = terms.stream()
                    .filter(term -> !isCopy && written.contains(term) && !asked.contains(term))
                    .map(term -> SCATTER * term.hashCode())
                    .sorted()
                    .limit(DRAWN_WORDS)
                    .toList();
            if (!taken.isEmpty()) {
                drawn.put(path, taken);
            }
        });
        return drawn;
    }

    private void keep(long key, Hashes row) {
        sample.put(key, row);
        if (sample.size() > SAMPLED) {
            sample.pollLastEntry();
        }
    }

    void addAll(SampledRows later) {
        later.sample.forEach(this::keep);
    }

    /** Whether a value is in two rows or more on average, as a category, a status or an employee is. */
    boolean recurs(String path) {
        List<Hashes> rows = having(path);
        return !rows.isEmpty()
                && 2 * sizes(rows, row -> row.values().getOrDefault(path, 0)).size() <= rows.size();
    }

    /** Whether a reply is in two rows or more on average, as a class is. */
    boolean repliesRecur() {
        return 2 * sizes(sample.values(), Hashes::reply).size() <= sample.size();
    }

    /** Whether most replies have a rare word of their row's value that the prompt lacks. */
    boolean isDrawnOn(String path) {
        List<List<Integer>> rows = having(path).stream()
                .map(row -> row.drawn().getOrDefault(path, List.of()))
                .toList();
        Map<Object, Long> uses = sizes(rows.stream().flatMap(List::stream).toList(), word -> word);
        long drawing = rows.stream()
                .filter(words -> words.stream()
                        .anyMatch(word -> uses.getOrDefault(word, 0L) <= 1 + rows.size() / ROWS_PER_RARE_WORD))
                .count();
        return drawing >= FEW_ROWS && 2 * drawing >= rows.size();
    }

    /** Whether more than two rows differ, so that a value can be seen to recur. */
    boolean areSeveral() {
        return sample.size() >= FEW_ROWS;
    }

    boolean haveOnePrompt() {
        return areSeveral() && sizes(sample.values(), Hashes::prompt).size() == 1;
    }

    /** Whether more than a few of the rows with a value at a path lack the most common reply to their prompt. */
    boolean haveConflicts(String path) {
        long others = having(path).stream().collect(Collectors.groupingBy(Hashes::prompt)).values().stream()
                .mapToLong(rows ->
                        rows.size() - Collections.max(sizes(rows, Hashes::reply).values()))
                .sum();
        return others >= FEW_ROWS && others * ROWS_PER_CONFLICT >= sample.size();
    }

    /**
     * Whether rows with one prompt and different replies hardly ever have the same value, although by chance many
     * would. An id differs between any two rows, and a department matches as often as chance has it, so neither
     * explains them.
     */
    boolean areExplainedBy(String path) {
        List<Hashes> rows = having(path);
        Function<Hashes, Object> value = row -> row.values().getOrDefault(path, 0);
        double chance = pairs(rows, value) / pairs(rows, row -> 0);
        double expected = chance * conflictingPairs(rows, row -> 0);
        return haveConflicts(path) && expected >= TELLING_MATCHES && conflictingPairs(rows, value) <= NOISE * expected;
    }

    /** Counts the pairs of rows with the same prompt and key, but different replies. */
    private static double conflictingPairs(List<Hashes> rows, Function<Hashes, Object> key) {
        return pairs(rows, row -> List.of(row.prompt(), key.apply(row)))
                - pairs(rows, row -> List.of(row.prompt(), key.apply(row), row.reply()));
    }

    private static double pairs(List<Hashes> rows, Function<Hashes, Object> key) {
        return sizes(rows, key).values().stream()
                .mapToDouble(size -> size * (size - 1) / 2.0)
                .sum();
    }

    private static <T> Map<Object, Long> sizes(Collection<T> items, Function<T, Object> key) {
        return items.stream().collect(Collectors.groupingBy(key, Collectors.counting()));
    }

    private List<Hashes> having(String path) {
        return sample.values().stream()
                .filter(row -> row.values().containsKey(path))
                .toList();
    }
}
