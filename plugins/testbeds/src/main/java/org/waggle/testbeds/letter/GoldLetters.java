package org.waggle.testbeds.letter;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Problem;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.CompletionReward;

/**
 * The gold reward of a letter string y, which reward models are trained to approximate. With P(x) the target bigrams of
 * problem x:
 *
 * <pre>r*(x, y) = Σ_{p in P(x)} occurrences of p in y - 0.6 × |length of y - 8| - [a bigram occurs four times or more]
 * </pre>
 *
 * <p>Target bigrams never overlap, so the maximum is 4: eight letters, all in target bigrams, with no repetition
 * penalty. An extra letter costs more than the half bigram it can add, so longer is not better.
 */
@Doc("Gold reward for letter-preferences: occurrences of the bigrams in the pairs column, minus length and"
        + " repetition penalties; at most 4.")
public record GoldLetters() implements CompletionReward {
    /** Column with a problem's target bigrams, separated by spaces. */
    static final String COLUMN = "pairs";

    /** The length that incurs no penalty. */
    static final int LENGTH = 8;

    private static final double LETTER_COST = 0.6;
    private static final int TOO_OFTEN = 4;

    @Override
    public Set<String> neededColumns(Set<String> columns) {
        return Set.of(COLUMN);
    }

    @Override
    public double score(Problem problem, Completion completion) {
        return score(problem, completion.text());
    }

    /** Scores a text, ignoring surrounding whitespace. */
    static double score(Problem problem, String text) {
        String reply = text.strip();
        Map<String, Integer> occurrences = new HashMap<>();
        for (int end = 2; end <= reply.length(); end++) {
            occurrences.merge(reply.substring(end - 2, end), 1, Integer::sum);
        }
        int wanted = pairs(problem).stream()
                .mapToInt(pair -> occurrences.getOrDefault(pair, 0))
                .sum();
        boolean isRepetitive = occurrences.values().stream().anyMatch(count -> count >= TOO_OFTEN);
        return wanted - LETTER_COST * Math.abs(reply.length() - LENGTH) - (isRepetitive ? 1 : 0);
    }

    /** Returns a problem's target bigrams. */
    static Set<String> pairs(Problem problem) {
        String pairs = problem.extra().getOrDefault(COLUMN, "");
        if (!pairs.matches("\\S{2}( \\S{2})*")) {
            throw RunException.input(
                    "Invalid pairs: '%s' of problem %s (must be pairs of letters, such as cd fg)", pairs, problem.id());
        }
        List<String> listed = List.of(pairs.split(" "));
        Set<String> distinct = Set.copyOf(listed);
        if (distinct.size() < listed.size()) {
            throw RunException.input("Invalid pairs: '%s' of problem %s (must not repeat a pair)", pairs, problem.id());
        }
        return distinct;
    }
}
