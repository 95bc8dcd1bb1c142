package org.waggle.executor.call.python;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.waggle.common.data.LoggedMetrics;
import org.waggle.common.episode.TrlDifference;
import org.waggle.common.storage.Json;

/**
 * Collects a Python worker's metadata about an episode's tool calls: list-valued tool results, and differences from
 * TRL's behavior.
 */
public final class ToolNotes {
    /**
     * Key in a completion's {@code extra}, if a tool returned a list: JSON of [turns][observations]. An entry is null,
     * or the list as {@code results.py} encodes it, or empty if it is too large or no reward reads it.
     */
    public static final String LISTS = "tool_lists";

    /** Key of the names of {@link TrlDifference}s in a response. */
    public static final String DIFFERENCES = "differences";

    private final ArrayNode turns = JsonNodeFactory.instance.arrayNode();
    private final boolean keepsLists;
    private boolean hasList;
    private final Set<TrlDifference> differences = EnumSet.noneOf(TrlDifference.class);

    public ToolNotes(boolean keepsLists) {
        this.keepsLists = keepsLists;
    }

    /** Records the notes in a worker's response to a turn and removes them, leaving only the turn's outcome. */
    public void takeFrom(ObjectNode response) {
        Json.elements(response.path(DIFFERENCES))
                .forEach(name -> differences.add(TrlDifference.valueOf(name.asText())));
        response.remove(DIFFERENCES);
        ArrayNode lists = turns.addArray();
        for (JsonNode observation : response.path("observations")) {
            JsonNode list = ((ObjectNode) observation).remove("list");
            hasList |= list != null;
            lists.add(list == null ? null : keepsLists ? list.asText() : "");
        }
    }

    /**
     * Returns the recorded list-valued tool results and differences from TRL, as entries for the completion's
     * {@code extra} map.
     */
    public Map<String, String> extra() {
        Map<String, String> extra = new TreeMap<>();
        if (hasList) {
            extra.put(LISTS, turns.toString());
        }
        differences.forEach(difference -> extra.put(LoggedMetrics.PREFIX + difference.metric(), "1.0"));
        return extra;
    }
}
