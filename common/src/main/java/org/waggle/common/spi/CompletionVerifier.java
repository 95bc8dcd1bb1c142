package org.waggle.common.spi;

import org.waggle.common.data.Completion;
import org.waggle.common.data.Problem;

/** A verifier that checks each completion independently. */
public interface CompletionVerifier extends Verifier, CompletionReward {
    /** Returns the score of a completion's text, whether or not its reasoning has ended. */
    double verify(Problem problem, Completion completion);

    @Override
    default double score(Problem problem, Completion completion) {
        // Verifying first reports an invalid ground truth even if no completion finishes.
        double score = verify(problem, completion);
        return withholdsCredit(completion) ? 0 : score;
    }
}
