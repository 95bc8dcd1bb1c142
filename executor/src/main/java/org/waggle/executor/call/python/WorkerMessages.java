package org.waggle.executor.call.python;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import org.waggle.common.data.Scores;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Json;

/** Builds the requests to a Python worker, and parses its responses. */
public final class WorkerMessages {
    /** A JSON mapper that also accepts NaN and Infinity, which Python writes. */
    private static final ObjectMapper MAPPER = JsonMapper.builder()
            .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
            .build();

    private static final int SHOWN = 200;

    private WorkerMessages() {}

    /** Returns a new request that selects one of the worker's calling conventions. */
    public static ObjectNode request(String convention) {
        return JsonNodeFactory.instance.objectNode().put("convention", convention);
    }

    /**
     * Returns the scores in a response, {@code {"scores": [...]}} or {@code {"error": "..."}}, which HTTP rewards use
     * too. Non-numeric entries become NaN, which is rejected later with the reward's name.
     *
     * @param from the function or server, for messages
     */
    public static Scores scores(String from, String text) {
        JsonNode reply;
        try {
            reply = MAPPER.readTree(text);
        } catch (JsonProcessingException e) {
            throw unexpected(from, text);
        }
        if (reply.hasNonNull("error")) {
            throw RunException.input("%s failed: %s", from, reply.get("error").asText());
        }
        JsonNode scores = reply.get("scores");
        if (scores == null || !scores.isArray()) {
            throw unexpected(from, text);
        }
        return Scores.of(Json.elements(scores)
                .mapToDouble(score -> score.isNumber() ? score.doubleValue() : Double.NaN)
                .toArray());
    }

    /**
     * Parses a Python worker's response.
     *
     * @throws RunException with the user's traceback if it is an error
     */
    public static JsonNode checked(String from, String text) {
        JsonNode response = json(from, text);
        if (response.has("error")) {
            String message = "The %s failed: %s\n%s"
                    .formatted(
                            from,
                            response.path("error").asText(),
                            response.path("traceback").asText());
            throw new RunException(FailureKind.INPUT, message.strip());
        }
        return response;
    }

    /** Parses JSON from a worker; {@code from} names the callee in messages. */
    public static JsonNode json(String from, String text) {
        try {
            return MAPPER.readTree(text);
        } catch (JsonProcessingException e) {
            throw RunException.input(
                    "Cannot read the response of %s: its %d characters are too many, or not JSON: %s",
                    from, text.length(), shown(text));
        }
    }

    /** Restores the thread's interrupt flag, and returns the failure of the call that was waiting. */
    public static RunException interrupted(String callee, InterruptedException cause) {
        return RunException.interrupted(
                FailureKind.INTERNAL, "Cannot call the %s: interrupted".formatted(callee), cause);
    }

    private static RunException unexpected(String from, String text) {
        return RunException.input("%s returned: %s (must be {\"scores\": […]})", from, shown(text));
    }

    private static String shown(String text) {
        return text.substring(0, Math.min(SHOWN, text.length())).replaceAll("\\s+", " ");
    }
}
