package org.waggle.common.spi;

import org.waggle.common.data.Completion;
import org.waggle.common.data.Group;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Scores;

/** A reward that scores each completion independently. */
public interface CompletionReward extends Reward {
    /** Returns a completion's score, which must be finite. */
    double score(Problem problem, Completion completion);

    @Override
    default boolean judgesAlone() {
        return true;
    }

    @Override
    default Scores score(Group group, StepContext context) {
        return Scores.of(group.completions().stream()
                .mapToDouble(completion -> score(group.problem(), completion))
                .toArray());
    }
}
