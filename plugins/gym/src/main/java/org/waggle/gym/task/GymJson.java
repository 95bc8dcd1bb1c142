package org.waggle.gym.task;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.util.List;
import org.waggle.common.storage.Json;

/** Reads and writes JSON metadata. Invalid input throws {@link IllegalArgumentException}. */
final class GymJson {
    /** Sorts map keys, so that metadata serializes identically in every process. */
    private static final ObjectMapper MAPPER = JsonMapper.builder()
            .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
            .build();

    private GymJson() {}

    static JsonNode read(String text) {
        try {
            return MAPPER.readTree(text);
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException("Cannot read metadata: they are not JSON", e);
        }
    }

    static String written(Object value) {
        try {
            return MAPPER.writeValueAsString(value);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("Cannot write metadata", e);
        }
    }

    static long integer(JsonNode metadata, String name, long low, long high) {
        JsonNode node = metadata.path(name);
        require(node.isIntegralNumber() && node.canConvertToLong(), name);
        require(node.asLong() >= low && node.asLong() <= high, name);
        return node.asLong();
    }

    static String text(JsonNode metadata, String name) {
        require(metadata.path(name).isTextual(), name);
        return metadata.path(name).asText();
    }

    /** Reads a list of 1 to {@code max} integers, each from 0 to 9. */
    static int[] cells(JsonNode list, int max) {
        require(list.isArray() && !list.isEmpty() && list.size() <= max, "list");
        int[] cells = new int[list.size()];
        for (int index = 0; index < cells.length; index++) {
            require(list.get(index).isInt(), "cell");
            cells[index] = list.get(index).asInt();
            require(cells[index] >= 0 && cells[index] <= 9, "cell");
        }
        return cells;
    }

    static List<String> texts(JsonNode metadata, String name, int max) {
        JsonNode list = metadata.path(name);
        require(list.isArray() && !list.isEmpty() && list.size() <= max, name);
        list.forEach(text -> require(text.isTextual(), name));
        return Json.elements(list).map(JsonNode::asText).toList();
    }

    static void require(boolean condition, String name) {
        if (!condition) {
            throw new IllegalArgumentException("Invalid metadata: " + name);
        }
    }
}
