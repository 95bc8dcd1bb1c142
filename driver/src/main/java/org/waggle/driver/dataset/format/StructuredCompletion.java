package org.waggle.driver.dataset.format;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.schema.RowValues;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.text.tokenizer.ReservedExtra;

/** Preserves the parts of a completion other than its text: reasoning, tool calls, a weight, or several turns. */
public final class StructuredCompletion {
    private static final Set<String> TEXT = Set.of(RowMessages.ROLE, RowMessages.CONTENT);
    private static final Set<String> OUTPUTS =
            Set.of("reasoning_content", "thinking", "reasoning", "tool_calls", "function_call", "function_calls");
    private static final Map<String, String> KEYS = Map.of(
            RowTask.COMPLETION,
            ReservedExtra.REPLY,
            RowTask.CHOSEN,
            ReservedExtra.CHOSEN,
            RowTask.REJECTED,
            ReservedExtra.REJECTED);

    private StructuredCompletion() {}

    /** Whether a value is an object to write as JSON, and no message. A record may have a field such as role. */
    public static boolean isRecord(JsonNode value) {
        String speaker = value.path(value.has(RowMessages.ROLE) ? RowMessages.ROLE : "from")
                .asText();
        boolean isMessage = ShareGpt.SPEAKER.matcher(speaker).matches()
                || (value.has(RowMessages.CONTENT) && (value.has(RowMessages.ROLE) || hasMoreThanText(value)))
                || RowValues.names(value).stream().allMatch(TEXT::contains);
        return value.isObject() && !isMessage;
    }

    static boolean hasMoreThanText(JsonNode message) {
        return OUTPUTS.stream().anyMatch(key -> !RowValues.isEmpty(message.path(key)));
    }

    static boolean isEmpty(List<JsonNode> messages) {
        return RowMessages.lastText(messages).isEmpty() && !hasMoreThanText(messages.get(messages.size() - 1));
    }

    /**
     * Returns the text of the last message. The text may be empty only if the completion has reasoning or tool calls.
     */
    static String text(List<JsonNode> messages, String column) throws BadRow {
        JsonNode content = messages.get(messages.size() - 1).path(RowMessages.CONTENT);
        if (isEmpty(messages) || !(content.isTextual() || RowValues.isEmpty(content))) {
            throw new BadRow(
                    "column '%s' ends with a message whose content is %s (must be text)",
                    column, content.isTextual() ? "empty" : RowValues.kind(content));
        }
        return RowValues.isEmpty(content) ? "" : content.asText();
    }

    /**
     * Stores a completion's messages in {@code extra} if they hold more than plain text, such as reasoning or tool
     * calls.
     */
    static void keep(String role, List<JsonNode> messages, Map<String, String> extra) {
        JsonNode first = messages.get(0);
        if (messages.size() > 1) {
            extra.put(
                    KEYS.get(role),
                    JsonNodeFactory.instance.arrayNode().addAll(messages).toString());
        } else if (first.properties().stream().anyMatch(StructuredCompletion::isStructure)) {
            ObjectNode kept = JsonNodeFactory.instance.objectNode();
            first.properties().stream()
                    .filter(field -> TEXT.contains(field.getKey()) || isStructure(field))
                    .forEach(field -> kept.set(field.getKey(), field.getValue()));
            extra.put(KEYS.get(role), kept.toString());
        }
    }

    /** Whether a message's field affects training. GLM names the called tool in {@code metadata}. */
    private static boolean isStructure(Map.Entry<String, JsonNode> field) {
        String key = field.getKey();
        return !RowValues.isEmpty(field.getValue())
                && (OUTPUTS.contains(key)
                        || key.equals(RowMessages.WEIGHT)
                        || (key.equals("metadata") && field.getValue().isTextual()));
    }
}
