package org.waggle.executor.reward.external;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.util.stream.StreamSupport;
import org.waggle.common.data.Scores;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;

/** Parses an external reward's response: {@code {"scores": [...]}} or {@code {"error": "..."}}. */
final class RewardResponse {
    private static final ObjectMapper MAPPER = JsonMapper.builder()
            .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
            .build();
    private static final int SHOWN = 200;

    private RewardResponse() {}

    /**
     * Returns the scores in a response. Non-numeric entries become NaN, which is rejected later with the reward's name.
     *
     * @param from the function or server, for messages
     */
    static Scores parse(String from, String text) {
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
        return Scores.of(StreamSupport.stream(scores.spliterator(), false)
                .mapToDouble(score -> score.isNumber() ? score.doubleValue() : Double.NaN)
                .toArray());
    }

    /**
     * Parses a Python worker's response.
     *
     * @throws RunException with the user's traceback if it is an error
     */
    static JsonNode checked(String from, String text) {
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

    static JsonNode json(String from, String text) {
        try {
            return MAPPER.readTree(text);
        } catch (JsonProcessingException e) {
            throw RunException.input(
                    "Cannot read the response of %s: its %d characters are too many, or not JSON: %s",
                    from, text.length(), shown(text));
        }
    }

    private static RunException unexpected(String from, String text) {
        return RunException.input("%s returned: %s (must be {\"scores\": […]})", from, shown(text));
    }

    private static String shown(String text) {
        return text.substring(0, Math.min(SHOWN, text.length())).replaceAll("\\s+", " ");
    }
}
