package org.waggle.gym.task;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A generated question, with all its wordings.
 *
 * @param key identifies the question within its task, regardless of wording
 * @param wordings reasoning-gym's prompt variants, at least one
 * @param brief the short-form prompt
 * @param answer a correct answer
 * @param metadata the fields needed to score and regenerate the question, under reasoning-gym's names
 */
record GymQuestion(
        GymKind kind, String key, List<String> wordings, String brief, String answer, Map<String, Object> metadata) {
    /** The metadata as JSON, with the task's name. */
    String metadataJson() {
        Map<String, Object> noted = new TreeMap<>(metadata);
        noted.put("source_dataset", kind.task());
        return GymJson.written(noted);
    }

    /** Returns whether {@code others} contains all of this question's metadata. Extra fields are ignored. */
    boolean isNotedIn(JsonNode others) {
        return isPart(GymJson.read(metadataJson()), others);
    }

    private static boolean isPart(JsonNode part, JsonNode whole) {
        return part.isObject()
                ? part.properties().stream().allMatch(field -> isPart(field.getValue(), whole.path(field.getKey())))
                : part.equals(whole);
    }

    /** Returns whether a prompt is one of this question's wordings. */
    boolean hasWording(String question) {
        return brief.equals(question) || wordings.contains(question);
    }
}
