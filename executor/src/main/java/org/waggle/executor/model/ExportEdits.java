package org.waggle.executor.model;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Map;
import java.util.TreeMap;
import org.waggle.executor.model.unread.GenerationSettings;
import org.waggle.executor.prompt.Preamble;
import org.waggle.executor.text.tokenizer.UntrustedJson;

/**
 * What an export changes in a model's standard files for the sake of other programs. Waggle has the same settings in
 * its own files, so it undoes the changes whenever it reads the folder.
 *
 * @param preamble is added to the chat templates
 * @param generation values that are set in {@code generation_config.json}
 */
public record ExportEdits(Preamble preamble, ObjectNode generation) {
    /** Name of the file that records the changes. Without it, they count as part of the model. */
    public static final String FILE = "waggle_export.json";

    private static final String BEFORE = "before_template";
    private static final String AFTER = "after_template";
    private static final String WRITTEN = "generation_written";
    private static final String REPLACED = "generation_replaced";

    /** Returns those of a model's files that the changes replace or add, with their record. */
    public Map<String, String> changedFiles(Map<String, String> files) {
        Map<String, String> changed = new TreeMap<>(preamble.addedTo(files));
        changed.entrySet().removeAll(files.entrySet());
        ObjectNode record = JsonNodeFactory.instance.objectNode();
        record.put(BEFORE, preamble.before()).put(AFTER, preamble.after());
        if (!generation.isEmpty()) {
            ObjectNode config = GenerationSettings.of(files).asFile();
            record.set(WRITTEN, generation);
            record.set(
                    REPLACED,
                    config.deepCopy()
                            .retain(generation.properties().stream()
                                    .map(Map.Entry::getKey)
                                    .toList()));
            changed.put(ModelFolder.GENERATION, text(config.setAll(generation)));
        }
        if (!changed.isEmpty()) {
            changed.put(FILE, text(record));
        }
        return changed;
    }

    /** Returns a folder's files without the changes that it records. What has been edited since the export stays. */
    static Map<String, String> undone(Map<String, String> files, ModelFolder folder) {
        if (!folder.has(FILE)) {
            return files;
        }
        JsonNode record = UntrustedJson.tree(folder.text(FILE), FILE);
        Preamble preamble =
                new Preamble(record.path(BEFORE).asText(), record.path(AFTER).asText());
        Map<String, String> all = preamble.removedFrom(files);
        ObjectNode config = UntrustedJson.object(files, ModelFolder.GENERATION);
        for (Map.Entry<String, JsonNode> written : record.path(WRITTEN).properties()) {
            String key = written.getKey();
            if (written.getValue().equals(config.get(key))) {
                if (record.path(REPLACED).has(key)) {
                    config.set(key, record.path(REPLACED).get(key));
                } else {
                    config.remove(key);
                }
                all.put(ModelFolder.GENERATION, text(config));
            }
        }
        return all;
    }

    private static String text(JsonNode json) {
        return json.toPrettyString() + "\n";
    }
}
