package org.waggle.common.spi;

import org.waggle.common.data.Completion;

/**
 * A rule that checks a completion's answer or format. It scores 0 for a miss and at least 1 for a full match.
 * {@link CompletionVerifier} is the usual way to write one.
 */
public interface Verifier extends Reward {
    /** What a completion scores if it ends inside its reasoning, where any answer is only a draft. */
    enum UnfinishedReasoning {
        /** It scores 0. */
        ZERO,
        /** Its text is checked like any other. */
        SCORE;

        /** The description of the recipe key. */
        public static final String DOC = "Score of a completion that ends inside its reasoning, such as after an"
                + " unclosed think tag: zero gives 0; score checks its text like any other.";
    }

    /** Returns what a completion scores if it ends inside its reasoning. */
    UnfinishedReasoning unfinishedReasoning();

    /** Returns whether a completion must score 0, whatever its text says. */
    default boolean withholdsCredit(Completion completion) {
        return unfinishedReasoning() == UnfinishedReasoning.ZERO && completion.endsInReasoning();
    }
}
