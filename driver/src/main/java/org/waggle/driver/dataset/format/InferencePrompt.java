package org.waggle.driver.dataset.format;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import org.waggle.common.data.Chat;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.schema.Values;
import org.waggle.executor.task.RowTask;

/**
 * Reads the prompt of a row that is completed or scored outside a run: a text or a conversation, together with the
 * row's system message, tools and template variables.
 *
 * @param text the prompt; of a conversation, the last user message
 * @param chat the conversation without a final assistant turn; {@link Chat#NONE} for a text alone
 */
public record InferencePrompt(String text, Chat chat) {
    private static final String SYSTEM = "system";
    private static final String VARIABLES = "chat_template_kwargs";

    /** The columns that are read besides the prompt's. */
    public static final List<String> CONTEXT = List.of(SYSTEM, RowTask.TOOLS, VARIABLES);

    /** Whether a value is a list of messages, in OpenAI's or ShareGPT's form. */
    public static boolean isConversation(JsonNode value) {
        return value.path(0).has(Messages.ROLE) || value.path(0).has("from");
    }

    /**
     * Reads a row.
     *
     * @throws BadRow if the prompt is missing or malformed
     */
    public static InferencePrompt of(JsonNode row, String column) throws BadRow {
        JsonNode prompt = Values.present(row, column);
        if (prompt.isTextual() && CONTEXT.stream().noneMatch(name -> isSet(row.path(name)))) {
            return new InferencePrompt(prompt.textValue(), Chat.NONE);
        }
        ObjectNode chat = JsonNodeFactory.instance.objectNode();
        if (row.path(VARIABLES) instanceof ObjectNode variables) {
            chat.setAll(variables);
        }
        ArrayNode messages = chat.putArray(RowTask.MESSAGES);
        if (prompt.isTextual()) {
            messages.addObject().put(Messages.ROLE, "user").set(Messages.CONTENT, prompt);
        } else {
            messages.addAll(Messages.of(row, column));
        }
        if (Messages.is(messages.get(messages.size() - 1), Messages.ASSISTANT)) {
            messages.remove(messages.size() - 1);
        }
        if (isSet(row.path(SYSTEM))
                && !messages.path(0).path(Messages.ROLE).asText().equals(SYSTEM)) {
            messages.insertObject(0).put(Messages.ROLE, SYSTEM).put(Messages.CONTENT, Values.any(row, SYSTEM));
        }
        if (isSet(row.path(RowTask.TOOLS))) {
            chat.set(RowTask.TOOLS, Messages.list(row.get(RowTask.TOOLS), RowTask.TOOLS));
        }
        return new InferencePrompt(Messages.question(messages), new Chat(chat.toString()));
    }

    private static boolean isSet(JsonNode value) {
        return value.isTextual() ? !value.textValue().isBlank() : !value.isEmpty();
    }
}
