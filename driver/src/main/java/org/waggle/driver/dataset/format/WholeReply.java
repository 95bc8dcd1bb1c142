package org.waggle.driver.dataset.format;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Map;
import java.util.Set;
import org.waggle.executor.task.Dataset;
import org.waggle.executor.tokenizer.Prompts;

/** What the last message of a conversation says beside its text, such as its thinking or the tools that it calls. */
final class WholeReply {
    private static final Set<String> TEXT = Set.of("role", "content");
    private static final Set<String> SAID = Set.of("reasoning_content", "thinking", "reasoning", "tool_calls");

    private WholeReply() {}

    /** Keeps a message that says more than its text, so that training sees all of it; a text that it lacks is empty. */
    static void keep(JsonNode message, Map<String, String> extra) {
        ObjectNode reply = JsonNodeFactory.instance.objectNode();
        message.properties().stream()
                .filter(field ->
                        TEXT.contains(field.getKey()) || (SAID.contains(field.getKey()) && isSaid(field.getValue())))
                .forEach(field -> reply.set(field.getKey(), field.getValue()));
        if (reply.properties().stream().anyMatch(field -> SAID.contains(field.getKey()))) {
            extra.putIfAbsent(Dataset.COMPLETION, "");
            extra.put(Prompts.REPLY, reply.toString());
        }
    }

    private static boolean isSaid(JsonNode value) {
        return value.isContainerNode() ? !value.isEmpty() : !value.asText().isEmpty() && !value.isNull();
    }
}
