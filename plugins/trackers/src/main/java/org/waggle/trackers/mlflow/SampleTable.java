package org.waggle.trackers.mlflow;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import org.waggle.common.spi.TrackedSample;
import org.waggle.common.storage.Json;

/** Samples of all steps in one table, as {@code mlflow.log_table} writes it and {@code mlflow.load_table} reads it. */
final class SampleTable {
    private static final List<String> COLUMNS = List.of("step", "prompt", "completion", "answer", "reward", "rewards");

    private final ArrayNode rows;

    /**
     * Creates a table that appends to previously logged rows.
     *
     * @param before earlier output of {@link #toJson}; anything else starts an empty table
     */
    SampleTable(String before) {
        rows = rows(before);
    }

    private static ArrayNode rows(String before) {
        try {
            return Server.JSON.readTree(before).path("data") instanceof ArrayNode there
                    ? there
                    : Server.JSON.createArrayNode();
        } catch (JsonProcessingException e) {
            return Server.JSON.createArrayNode();
        }
    }

    boolean has(int step) {
        return Json.elements(rows)
                .map(row -> row.path(0))
                .mapToInt(JsonNode::asInt)
                .anyMatch(one -> one == step);
    }

    void add(int step, List<TrackedSample> samples) {
        samples.forEach(sample -> rows.addArray()
                .add(step)
                .add(sample.prompt())
                .add(sample.completion())
                .add(sample.answer())
                .add(sample.reward())
                .add(sample.channels()));
    }

    String toJson() {
        ObjectNode table = Server.JSON.createObjectNode();
        COLUMNS.forEach(table.putArray("columns")::add);
        table.set("data", rows);
        return table.toString();
    }
}
