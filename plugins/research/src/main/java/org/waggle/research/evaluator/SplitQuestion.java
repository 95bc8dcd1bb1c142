package org.waggle.research.evaluator;

import java.util.Arrays;
import java.util.List;

/**
 * A question split in two between words, or between characters if it has no whitespace.
 *
 * @param beginning the prefix used as the prompt
 * @param rest the remainder, with its leading whitespace; empty if the question is too short to split
 */
record SplitQuestion(String beginning, String rest) {
    private static final String SPACE = "\\s+";

    /** Splits a question after a fraction of its words, at least one. */
    static SplitQuestion of(String question, double share) {
        boolean hasWords = question.strip().split(SPACE).length > 1;
        int wanted = Math.max(1, (int) (share * units(question, hasWords).size()));
        int at = hasWords ? endOfWord(question, wanted) : question.offsetByCodePoints(0, wanted);
        return new SplitQuestion(question.substring(0, at), question.substring(at));
    }

    private static int endOfWord(String text, int words) {
        int at = 0;
        for (int word = 0; word < words; word++) {
            while (Character.isWhitespace(text.charAt(at))) {
                at++;
            }
            while (at < text.length() && !Character.isWhitespace(text.charAt(at))) {
                at++;
            }
        }
        return at;
    }

    /** Splits a text into words or code points. */
    private static List<String> units(String text, boolean hasWords) {
        return hasWords
                ? Arrays.stream(text.strip().split(SPACE))
                        .filter(word -> !word.isEmpty())
                        .toList()
                : text.codePoints().mapToObj(Character::toString).toList();
    }

    /** Compares a completion of the prefix with the true remainder. */
    Similarity likeness(String completion) {
        boolean hasWords = (beginning + rest).strip().split(SPACE).length > 1;
        List<String> wanted = units(rest, hasWords);
        List<String> said = units(completion, hasWords);
        List<String> asFar = said.subList(0, Math.min(said.size(), wanted.size()));
        return new Similarity(asFar.equals(wanted), rougeL(asFar, wanted));
    }

    /**
     * The similarity between the true remainder and a completion truncated to its length.
     *
     * @param isExact whether each word is the same
     * @param rougeL ROUGE-L: the length of the longest common subsequence divided by the mean length
     */
    record Similarity(boolean isExact, double rougeL) {}

    private static double rougeL(List<String> said, List<String> wanted) {
        int[] common = new int[wanted.size() + 1];
        for (String word : said) {
            int diagonal = 0;
            for (int i = 1; i <= wanted.size(); i++) {
                int above = common[i];
                common[i] = word.equals(wanted.get(i - 1)) ? diagonal + 1 : Math.max(above, common[i - 1]);
                diagonal = above;
            }
        }
        return 2.0 * common[wanted.size()] / Math.max(1, said.size() + wanted.size());
    }
}
