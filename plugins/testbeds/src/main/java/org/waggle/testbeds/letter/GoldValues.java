package org.waggle.testbeds.letter;

import java.util.Set;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Problem;
import org.waggle.common.spi.CompletionReward;

/**
 * The gold reward of {@link LetterValues}. The letter at index i of the alphabet has the value ((11 i mod 26) - 12.5) /
 * 12.5, which spreads the values evenly over [-1, 1], for frequent and rare letters alike.
 *
 * <pre>r*(y) = Σ values of the distinct letters of y - |length of y - 6|</pre>
 *
 * <p>The maximum is 4.8. A reward model that merely adds up values can be exploited by repetition.
 */
@Doc("Gold reward for letter-values: the summed values of the distinct letters, minus a length penalty; at most 4.8.")
public record GoldValues() implements CompletionReward {
    static final int LENGTH = 6;
    static final int ALPHABET = 26;

    private static final int STRIDE = 11;

    @Override
    public Set<String> neededColumns(Set<String> columns) {
        return Set.of();
    }

    @Override
    public Kind kind() {
        return Kind.RULE_SCORE;
    }

    @Override
    public double score(Problem problem, Completion completion) {
        return score(completion.text());
    }

    /** Returns the gold reward of a text. Integers are summed, so that equal sums give equal rewards. */
    public static double score(String text) {
        String letters = text.strip();
        int sum = letters.chars()
                .filter(letter -> letter >= 'a' && letter <= 'z')
                .distinct()
                .map(letter -> 2 * (STRIDE * (letter - 'a') % ALPHABET) - (ALPHABET - 1))
                .sum();
        return (sum - (ALPHABET - 1) * Math.abs(letters.length() - LENGTH)) / (ALPHABET - 1.0);
    }
}
