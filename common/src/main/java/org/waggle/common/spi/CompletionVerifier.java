package org.waggle.common.spi;

import org.waggle.common.data.Completion;
import org.waggle.common.data.Problem;

/** A verifier that checks each completion independently. */
public interface CompletionVerifier extends Verifier, CompletionReward {
    /**
     * Returns a completion's score. Its text lacks any finished reasoning, unless the verifier {@link #readsReasoning}.
     */
    double verify(Problem problem, Completion completion);

    /** Returns whether the verifier checks the reasoning too, as one of a format does. */
    default boolean readsReasoning() {
        return false;
    }

    @Override
    default double score(Problem problem, Completion completion) {
        // Verifying first reports an invalid ground truth even if no completion finishes.
        double score = verify(problem, readsReasoning() ? completion : completion.reply());
        return withholdsCredit(completion) ? 0 : score;
    }
}
