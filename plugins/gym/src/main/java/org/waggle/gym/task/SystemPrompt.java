package org.waggle.gym.task;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import org.waggle.common.data.Chat;

/** The system prompt that precedes a question. */
public enum SystemPrompt {
    /** No system prompt. */
    NONE,

    /** reasoning-gym's default system prompt. */
    DEFAULT;

    /** {@code SYSTEM_PROMPTS["default"]} of reasoning-gym. */
    static final String TEXT = """
            Given a problem, your task is to answer the question by thinking step-by-step in a clear and specific manner.
            Once you have thought about the reasoning process, provide the answer in the following format:
            <answer>answer here</answer>
            Do not explain your reasoning inside the answer tags, provide only the final answer. When an example is provided, you should strictly follow the format of the output/answer in that example.
            """;

    /** Wraps a question in a chat, or returns {@link Chat#NONE} to keep it plain text. */
    Chat chat(String question) {
        if (this == NONE) {
            return Chat.NONE;
        }
        ObjectNode chat = JsonNodeFactory.instance.objectNode();
        ArrayNode messages = chat.putArray("messages");
        messages.addObject().put("role", "system").put("content", TEXT);
        messages.addObject().put("role", "user").put("content", question);
        return new Chat(chat.toString());
    }
}
