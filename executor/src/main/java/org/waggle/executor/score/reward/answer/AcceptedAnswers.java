package org.waggle.executor.score.reward.answer;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.util.List;
import org.waggle.common.storage.Json;

/**
 * Reads a ground truth that lists the accepted answers, such as {@code ["Paris", "City of Paris"]}. Only strings form
 * such a list, because {@code [1, 2]} is an interval or a vector. Search-R1's data for verl wrap the list, as in <code>
 * {"target": ["Paris"]}</code>.
 */
public final class AcceptedAnswers {
    /** Accepts single quotes, which pandas uses when it writes a list into a CSV cell. */
    private static final ObjectMapper JSON = JsonMapper.builder()
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .enable(JsonReadFeature.ALLOW_SINGLE_QUOTES)
            .build();

    private AcceptedAnswers() {}

    /** Returns the {@link #listed} answers, or else the ground truth itself. */
    public static List<String> of(String groundTruth) {
        List<String> listed = listed(groundTruth);
        return listed.isEmpty() ? List.of(groundTruth) : listed;
    }

    /** Returns the stripped, non-blank items of a list of strings; empty for any other ground truth. */
    public static List<String> listed(String groundTruth) {
        String text = groundTruth.stripLeading();
        if (!text.startsWith("[") && !text.startsWith("{")) {
            return List.of();
        }
        try {
            JsonNode items = unwrapped(JSON.readTree(text));
            return items.isArray() && Json.elements(items).allMatch(JsonNode::isTextual)
                    ? Json.elements(items)
                            .map(item -> item.asText().strip())
                            .filter(item -> !item.isEmpty())
                            .toList()
                    : List.of();
        } catch (JsonProcessingException e) {
            return List.of();
        }
    }

    /** Returns the target of an object that has nothing else, as a list; any other value unchanged. */
    private static JsonNode unwrapped(JsonNode value) {
        JsonNode target = value.path("target");
        if (value.size() > 1 || target.isMissingNode()) {
            return value;
        }
        return target.isArray() ? target : JSON.createArrayNode().add(target);
    }
}
