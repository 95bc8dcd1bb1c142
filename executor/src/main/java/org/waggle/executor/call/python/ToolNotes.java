package org.waggle.executor.call.python;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Map;

/** Collects the list-valued tool results of an episode, which a Python worker sends beside their text. */
public final class ToolNotes {
    /**
     * Key in a completion's {@code extra}, if a reward reads a list that a tool returned: JSON of
     * [turns][observations]. An entry is null, or the list as {@code results.py} encodes it, or empty if it is too
     * large.
     */
    public static final String LISTS = "tool_lists";

    private final ArrayNode turns = JsonNodeFactory.instance.arrayNode();
    private final boolean keepsLists;
    private boolean hasList;

    public ToolNotes(boolean keepsLists) {
        this.keepsLists = keepsLists;
    }

    /** Records the notes in a worker's response to a turn and removes them, leaving only the turn's outcome. */
    public void takeFrom(ObjectNode response) {
        ArrayNode lists = turns.addArray();
        for (JsonNode observation : response.path("observations")) {
            JsonNode list = ((ObjectNode) observation).remove("list");
            hasList |= list != null && keepsLists;
            lists.add(list == null || !keepsLists ? null : list.asText());
        }
    }

    /** Returns the notes as entries for the completion's {@code extra} map. */
    public Map<String, String> extra() {
        return hasList ? Map.of(LISTS, turns.toString()) : Map.of();
    }
}
