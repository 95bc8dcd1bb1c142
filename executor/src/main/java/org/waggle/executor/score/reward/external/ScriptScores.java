package org.waggle.executor.score.reward.external;

import java.io.Serializable;
import java.util.Arrays;
import java.util.Map;
import org.waggle.common.data.Group;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.Scores;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.StepContext;
import org.waggle.executor.call.python.WorkerMessages;

/** The results of a function that the user's script has called for a whole batch. Scoring only looks them up. */
public record ScriptScores(TrlCall call, Map<GroupId, Result> results) implements Reward {
    /**
     * The result for one group.
     *
     * @param digest that of the completions which the script saw
     * @param response JSON, as a worker would have answered
     */
    public record Result(long digest, String response) implements Serializable {}

    /** Returns a hash of a group's completions. */
    public static long digest(Group group) {
        return group.completions().stream()
                .mapToLong(completion -> Arrays.hashCode(completion.tokens()))
                .reduce(1, (hash, next) -> hash * 0x9E3779B97F4A7C15L + next);
    }

    @Override
    public Scores score(Group group, StepContext context) {
        Result result = results.get(group.id());
        // Inference servers and environments need not repeat themselves when Spark recomputes lost rollouts.
        if (result == null || result.digest() != digest(group)) {
            throw new RunException(
                    FailureKind.LOST,
                    "Lost state: the completions that the script scored were lost with their executor (resume the run)");
        }
        return call.scores(WorkerMessages.checked(call.reward().toString(), result.response()));
    }

    @Override
    public boolean hasTimeLimit() {
        return false;
    }
}
