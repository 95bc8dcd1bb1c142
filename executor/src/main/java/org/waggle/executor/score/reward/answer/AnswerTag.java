package org.waggle.executor.score.reward.answer;

import java.util.Optional;

/** Extracts the text between {@code <answer>} and {@code </answer>}. */
public final class AnswerTag {
    private static final String OPEN = "<answer>";
    private static final String CLOSE = "</answer>";

    private AnswerTag() {}

    /** Returns the content of the last closed answer tag, if any. */
    public static Optional<String> last(String text) {
        Optional<String> last = Optional.empty();
        int open = text.indexOf(OPEN);
        while (open >= 0) {
            int close = text.indexOf(CLOSE, open);
            if (close < 0) {
                break;
            }
            last = Optional.of(text.substring(open + OPEN.length(), close));
            open = text.indexOf(OPEN, close);
        }
        return last;
    }
}
