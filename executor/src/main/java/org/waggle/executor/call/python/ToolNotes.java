package org.waggle.executor.call.python;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Map;
import java.util.TreeMap;
import org.waggle.common.data.LoggedMetrics;
import org.waggle.common.episode.EpisodeMetrics;

/**
 * Collects a Python worker's metadata about an episode's tool calls: list-valued tool results, and whether a tool
 * changed a global variable.
 */
public final class ToolNotes {
    /**
     * Key in a completion's {@code extra}, if a reward reads a list that a tool returned: JSON of
     * [turns][observations]. An entry is null, or the list as {@code results.py} encodes it, or empty if it is too
     * large.
     */
    public static final String LISTS = "tool_lists";

    /** Key in a response that says whether a tool changed a global variable. */
    public static final String CHANGES_GLOBALS = "changes_globals";

    private final ArrayNode turns = JsonNodeFactory.instance.arrayNode();
    private final boolean keepsLists;
    private boolean hasList;
    private boolean changesGlobals;

    public ToolNotes(boolean keepsLists) {
        this.keepsLists = keepsLists;
    }

    /** Records the notes in a worker's response to a turn and removes them, leaving only the turn's outcome. */
    public void takeFrom(ObjectNode response) {
        changesGlobals |= response.path(CHANGES_GLOBALS).asBoolean();
        response.remove(CHANGES_GLOBALS);
        ArrayNode lists = turns.addArray();
        for (JsonNode observation : response.path("observations")) {
            JsonNode list = ((ObjectNode) observation).remove("list");
            hasList |= list != null && keepsLists;
            lists.add(list == null || !keepsLists ? null : list.asText());
        }
    }

    /** Returns the notes as entries for the completion's {@code extra} map. */
    public Map<String, String> extra() {
        Map<String, String> extra = new TreeMap<>();
        if (hasList) {
            extra.put(LISTS, turns.toString());
        }
        if (changesGlobals) {
            extra.put(LoggedMetrics.PREFIX + EpisodeMetrics.MODULE_STATE, "1.0");
        }
        return extra;
    }
}
