package org.waggle.executor.text.tokenizer;

import java.util.Optional;
import org.waggle.common.data.Problem;

/**
 * The truncation of one row. It is stored with the row, so that every reader of a snapshot gets the same tokens.
 *
 * @param mode which tokens remain
 * @param tokens how many remain at most
 */
public record LengthLimit(Truncation mode, int tokens) {

    /** Returns the limit stored with a problem; empty if the problem is not truncated. */
    public static Optional<LengthLimit> of(Problem problem) {
        return Optional.ofNullable(problem.extra().get(ReservedExtra.TRUNCATION))
                .map(text -> text.split(" ", -1))
                .map(words -> new LengthLimit(Truncation.valueOf(words[0]), Integer.parseInt(words[1])));
    }

    /** Returns the problem with this limit. */
    public Problem storedIn(Problem problem) {
        return ReservedExtra.with(problem, ReservedExtra.TRUNCATION, mode.name() + " " + tokens);
    }

    /** Truncates a sequence; see {@link MaskedTokens#truncated}. */
    public MaskedTokens cut(MaskedTokens sequence) {
        int length = sequence.length();
        return switch (mode) {
            case NONE -> sequence;
            case KEEP_START -> sequence.truncated(0, Math.min(length, tokens));
            case KEEP_END -> sequence.truncated(Math.max(0, length - tokens), length);
        };
    }

    /** Truncates a prompt, but never at its end, where the completion starts. */
    public int[] cutPrompt(int[] prompt) {
        return mode == Truncation.KEEP_END
                ? cut(MaskedTokens.trainedFrom(prompt, 0)).ids()
                : prompt;
    }
}
