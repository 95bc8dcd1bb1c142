package org.waggle.driver.dataset.format;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.Map;
import java.util.TreeMap;
import org.waggle.common.data.Chat;
import org.waggle.common.data.Problem;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.executor.prompt.task.Rephrased;
import org.waggle.executor.prompt.task.RowTask;

/** Restores the conversation of a row that comes from a rollouts table, whose {@code prompt} is only one message. */
final class ChatColumn {
    private static final ObjectMapper JSON = new ObjectMapper();

    private ChatColumn() {}

    /**
     * Returns the problem with the conversation restored from its {@link RowTask#CHAT} column. The problem's prompt
     * becomes the last user message. If the column is empty, the problem stays plain text.
     */
    static Problem restored(Problem plain) throws BadRow {
        Map<String, String> extra = new TreeMap<>(plain.extra());
        String json = extra.remove(RowTask.CHAT);
        if (json == null || json.isEmpty()) {
            return new Problem(plain.id(), plain.prompt(), plain.answer(), extra);
        }
        JsonNode conversation = parsed(json);
        if (!conversation.has(RowTask.MESSAGES)) {
            // A column for the rewards that happens to have this name.
            return plain;
        }
        String question = RowMessages.question(RowMessages.of(conversation, RowTask.MESSAGES));
        Problem recorded = new Problem(plain.id(), question, new Chat(json), plain.answer(), extra);
        Chat chat = Rephrased.of(recorded, plain.prompt()).chat();
        return new Problem(Fingerprint.question(chat.json()).name(), plain.prompt(), chat, plain.answer(), extra);
    }

    private static JsonNode parsed(String json) {
        try {
            return JSON.readTree(json);
        } catch (JsonProcessingException e) {
            return JSON.missingNode();
        }
    }
}
