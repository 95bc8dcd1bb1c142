package org.waggle.executor.score.reward.external;

import java.util.List;
import java.util.Set;
import org.waggle.common.data.Group;
import org.waggle.common.data.Problem;
import org.waggle.executor.call.python.WorkerProgram;
import org.waggle.executor.score.reward.Unsampled;

/**
 * What decides the arguments of a {@link PythonFunction}, as known before anything is sampled.
 *
 * @param run identifies the workers that load the function, which the caller must {@linkplain WorkerProgram#stopAll
 *     stop}
 * @param optionalColumns the columns that other problems of the task may have
 * @param scoresMedia whether the model generates something other than text
 * @param hasEnvironment whether completions are episodes
 */
public record PlannedCall(
        String run, Problem problem, Set<String> optionalColumns, boolean scoresMedia, boolean hasEnvironment) {
    /** Returns the problem with a placeholder completion. */
    Group group() {
        return Unsampled.group(problem, List.of(Unsampled.completion(0, "")));
    }
}
