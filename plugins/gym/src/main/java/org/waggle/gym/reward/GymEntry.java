package org.waggle.gym.reward;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import org.waggle.common.data.Problem;
import org.waggle.common.failure.RunException;

/**
 * A reasoning-gym problem with its parsed metadata.
 *
 * @param task name of the source dataset
 */
record GymEntry(Problem problem, String task, JsonNode metadata) {
    private static final ObjectMapper MAPPER = new ObjectMapper();
    private static final String METADATA = "metadata";
    private static final String SOURCE = "source_dataset";
    private static final String TASK = "task";

    static GymEntry of(Problem problem) {
        JsonNode metadata = metadata(problem);
        String task = metadata.path(SOURCE).asText(problem.extra().getOrDefault(TASK, ""));
        if (task.isEmpty()) {
            throw missing(problem, METADATA + '.' + SOURCE);
        }
        return new GymEntry(problem, task, metadata);
    }

    private static JsonNode metadata(Problem problem) {
        String text = problem.extra().get(METADATA);
        if (text == null) {
            return JsonNodeFactory.instance.objectNode();
        }
        try {
            return MAPPER.readTree(text);
        } catch (JsonProcessingException e) {
            throw RunException.input(
                    "Cannot read metadata of problem %s: it is not JSON (%s)", problem.id(), e.getOriginalMessage());
        }
    }

    String answer() {
        return problem.answer();
    }

    /** Returns the metadata value at a path, or throws if it is missing. */
    JsonNode noted(String... path) {
        JsonNode node = metadata;
        for (String step : path) {
            node = node.path(step);
        }
        if (node.isMissingNode() || node.isNull()) {
            throw missing(problem, METADATA + '.' + String.join(".", path));
        }
        return node;
    }

    private static RunException missing(Problem problem, String what) {
        return RunException.input(
                "Missing value: %s of problem %s (the reward reasoning-gym reads it from the column metadata)",
                what, problem.id());
    }
}
