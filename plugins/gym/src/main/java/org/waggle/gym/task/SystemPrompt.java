package org.waggle.gym.task;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import org.waggle.common.data.Chat;

/** The system prompt that precedes a question. */
public enum SystemPrompt {
    /** No system prompt. */
    NONE {
        @Override
        Chat chat(String question) {
            return Chat.NONE;
        }
    },
    /** reasoning-gym's default system prompt. */
    DEFAULT {
        @Override
        Chat chat(String question) {
            ObjectNode chat = JsonNodeFactory.instance.objectNode();
            chat.putArray("messages").add(message("system", TEXT)).add(message("user", question));
            return new Chat(chat.toString());
        }
    };

    /** {@code SYSTEM_PROMPTS["default"]} of reasoning-gym. */
    static final String TEXT = """
            Given a problem, your task is to answer the question by thinking step-by-step in a clear and specific manner.
            Once you have thought about the reasoning process, provide the answer in the following format:
            <answer>answer here</answer>
            Do not explain your reasoning inside the answer tags, provide only the final answer. When an example is provided, you should strictly follow the format of the output/answer in that example.
            """;

    /** Wraps a question in a chat, or returns {@link Chat#NONE} to keep it plain text. */
    abstract Chat chat(String question);

    private static ObjectNode message(String role, String content) {
        return JsonNodeFactory.instance.objectNode().put("role", role).put("content", content);
    }
}
