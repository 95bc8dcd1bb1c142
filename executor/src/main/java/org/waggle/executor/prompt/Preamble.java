package org.waggle.executor.prompt;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.waggle.executor.prompt.image.ImageProcessor;
import org.waggle.executor.text.tokenizer.Tokenizer;
import org.waggle.executor.text.tokenizer.UntrustedJson;

/**
 * Jinja that an export puts in front of each of a model's chat templates, so that other programs apply its prompt
 * settings.
 *
 * @param before empty if the templates stay as they are
 * @param after closes the branch that {@code before} leaves open for the template, if any
 */
public record Preamble(String before, String after) {
    /** Changes no template. */
    public static final Preamble NONE = new Preamble("", "");

    private static final String KEY = "chat_template";
    private static final String NAMED = "template";
    private static final List<String> JSON_FILES =
            List.of(Tokenizer.CONFIG_FILE, ChatTemplate.PROCESSOR_FILE, ImageProcessor.FILE);

    /** Returns a model's files with the preamble. If it has no template, the preamble becomes one. */
    public Map<String, String> addedTo(Map<String, String> files) {
        Map<String, String> all = edited(files, this::around);
        if (!before.isEmpty() && ChatTemplate.of(files).isEmpty()) {
            all.put(ChatTemplate.FILE, around(""));
        }
        return all;
    }

    /** Undoes {@link #addedTo}. A template whose preamble has been edited since is left as it is. */
    public Map<String, String> removedFrom(Map<String, String> files) {
        Map<String, String> all = edited(files, this::within);
        if (!before.isEmpty() && around("").equals(files.get(ChatTemplate.FILE))) {
            all.remove(ChatTemplate.FILE);
        }
        return all;
    }

    /** Jinja drops a template's final newline, so that must stay final. */
    private String around(String template) {
        int end = template.length() - (template.endsWith("\r\n") ? 2 : template.endsWith("\n") ? 1 : 0);
        return before + template.substring(0, end) + after + template.substring(end);
    }

    private String within(String template) {
        int end = template.lastIndexOf(after);
        return template.startsWith(before) && end >= before.length()
                ? template.substring(before.length(), end) + template.substring(end + after.length())
                : template;
    }

    /** Programs differ in which copy of a template they prefer, so all are edited. */
    private static Map<String, String> edited(Map<String, String> files, UnaryOperator<String> edit) {
        Map<String, String> all = new TreeMap<>(files);
        all.replaceAll((name, text) -> name.endsWith(ChatTemplate.SUFFIX) ? edit.apply(text) : text);
        for (String name : JSON_FILES) {
            // A damaged file that the model does not need has been reported already.
            ObjectNode original = TemplateProbe.unlessRefused(() -> UntrustedJson.object(files, name))
                    .orElseGet(JsonNodeFactory.instance::objectNode);
            ObjectNode json = original.deepCopy();
            editField(json, KEY, edit);
            json.path(KEY).forEach(named -> editField(named, NAMED, edit));
            if (!json.equals(original)) {
                all.put(name, json.toPrettyString() + "\n");
            }
        }
        return all;
    }

    private static void editField(JsonNode parent, String key, UnaryOperator<String> edit) {
        if (parent instanceof ObjectNode object && object.path(key).isTextual()) {
            object.put(key, edit.apply(object.path(key).textValue()));
        }
    }
}
