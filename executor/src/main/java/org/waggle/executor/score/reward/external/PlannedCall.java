package org.waggle.executor.score.reward.external;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Group;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.Origin;
import org.waggle.common.data.Problem;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.StopReason;
import org.waggle.common.data.TokenTrace;
import org.waggle.executor.call.python.WorkerProgram;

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
        Completion placeholder = new Completion(
                0, new int[1], "", TokenTrace.untrained(1), StopReason.END_OF_SEQUENCE, Origin.PROMPT, Map.of());
        return new Group(
                new GroupId(0, 0, 0),
                problem,
                new int[0],
                0,
                new SamplingSettings(1, 0, 1, 0, 1),
                List.of(placeholder));
    }

    /** Sends the request for {@link #group} to a worker's signature check, and returns the mismatch that it reports. */
    Optional<String> mismatch(ObjectNode request, Function<ObjectNode, JsonNode> worker) {
        return Optional.ofNullable(
                        worker.apply(request.put("scores_media", scoresMedia)).get("mismatch"))
                .map(JsonNode::asText);
    }
}
