package org.waggle.executor.score.reward.answer;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.List;
import org.waggle.common.storage.CellJson;
import org.waggle.common.storage.Json;

/**
 * Reads a ground truth that lists the accepted answers, such as {@code ["Paris", "City of Paris"]}. Only strings form
 * such a list, because {@code [1, 2]} is an interval or a vector. Search-R1's data for verl wrap the list, as in <code>
 * {"target": ["Paris"]}</code>.
 */
public final class AcceptedAnswers {
    private AcceptedAnswers() {}

    /** Returns the {@link #listed} answers, or else the ground truth itself. */
    public static List<String> of(String groundTruth) {
        List<String> listed = listed(groundTruth);
        return listed.isEmpty() ? List.of(groundTruth) : listed;
    }

    /** Returns the stripped, non-blank items of a list of strings; empty for any other ground truth. */
    public static List<String> listed(String groundTruth) {
        JsonNode items = unwrapped(CellJson.parsed(new TextNode(groundTruth)));
        return items.isArray() && Json.elements(items).allMatch(item -> item.isTextual() || item.isNull())
                ? Json.elements(items)
                        .map(item -> item.asText("").strip())
                        .filter(item -> !item.isEmpty())
                        .toList()
                : List.of();
    }

    /** Returns the target of an object that has nothing else, as a list; any other value unchanged. */
    private static JsonNode unwrapped(JsonNode value) {
        JsonNode target = value.path("target");
        if (value.size() > 1 || target.isMissingNode()) {
            return value;
        }
        return target.isArray() ? target : JsonNodeFactory.instance.arrayNode().add(target);
    }
}
