package org.waggle.executor.score.reward;

import java.util.Map;
import org.waggle.common.data.Problem;
import org.waggle.common.spi.CompletionReward;
import org.waggle.common.spi.Reward;
import org.waggle.executor.Examples;

/** Scores of texts. */
public final class Judged {
    private Judged() {}

    /** Returns a reward's scores for some texts. */
    public static double[] by(Reward reward, String... texts) {
        return reward.score(Examples.group(Examples.PROBLEM, texts), Examples.CONTEXT)
                .values();
    }

    /** Returns a reward's score for one text. */
    public static double by(CompletionReward reward, Problem problem, String text) {
        return reward.score(problem, Examples.completion(0, text));
    }

    /** Returns a problem with the given ground truth. */
    public static Problem problem(String answer) {
        return new Problem("p1", "", answer, Map.of());
    }
}
