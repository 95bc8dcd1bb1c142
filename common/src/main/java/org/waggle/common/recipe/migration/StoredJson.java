package org.waggle.common.recipe.migration;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import org.waggle.common.storage.Json;

/** The JSON files of runs, series and submissions, each with the values of the fields that a release did not write. */
public enum StoredJson {
    /** The manifest of a dataset's snapshot. */
    SNAPSHOT("{'dropped': [], 'absent': {}, 'summary': [], 'source_columns': {'names': [], 'typed': []},"
            + " 'warnings': [], 'longest_tokens': 0}"),
    /** A server's record of a run. */
    SUBMISSION("{'changed': 0, 'generation': 1, 'labels': {'owner': '', 'tags': [], 'priority': 0}}"),
    /** The outcome of a run of a series. */
    OUTCOME("{'new_rows': 0, 'replayed_rows': 0, 'changes': [], 'warnings': []}"),
    /** The trials of a tuned run. */
    TRIALS("{'code_version': 0, 'lead': ''}"),
    /** A row of a preview. */
    PREVIEW_ROW("{'images': [], 'episode': '', 'output': ''}");

    private final String oldValues;

    StoredJson(String oldValues) {
        this.oldValues = oldValues.replace('\'', '"');
    }

    /** Brings a parsed file to today's form, in place. Whatever is not an object is left for its reader to refuse. */
    public JsonNode migrated(JsonNode stored) {
        if (stored instanceof ObjectNode fields) {
            Json.tryParse(oldValues)
                    .orElseThrow()
                    .properties()
                    .forEach(field -> fields.putIfAbsent(field.getKey(), field.getValue()));
            if (this == OUTCOME) {
                fields.remove("skipped");
                fields.putIfAbsent(
                        "tie", BooleanNode.valueOf(fields.path("score").equals(fields.path("baseline"))));
            }
        }
        return stored;
    }
}
