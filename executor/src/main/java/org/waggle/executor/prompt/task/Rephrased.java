package org.waggle.executor.prompt.task;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import org.waggle.common.data.Chat;
import org.waggle.common.data.Problem;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.executor.prompt.image.ImageMessages;

/** Changes the question of a problem and keeps the conversation around it. */
public final class Rephrased {
    private static final ObjectMapper JSON = new ObjectMapper();

    private Rephrased() {}

    /**
     * Returns the problem with another prompt. In a conversation it replaces the text of the last user message; the
     * images, all other messages and the tools stay.
     *
     * @throws RunException if the conversation is not JSON or has no user message
     */
    public static Problem of(Problem problem, String prompt) {
        if (prompt.equals(problem.prompt())) {
            return problem;
        }
        Chat chat = problem.chat().isEmpty() ? Chat.NONE : withLastUserMessage(problem, prompt);
        return new Problem(problem.id(), prompt, chat, problem.answer(), problem.extra());
    }

    private static Chat withLastUserMessage(Problem problem, String content) {
        JsonNode chat = parsed(problem);
        JsonNode messages = chat.path(RowTask.MESSAGES);
        for (int i = messages.size() - 1; i >= 0; i--) {
            if (messages.get(i) instanceof ObjectNode message
                    && message.path("role").asText().equals("user")) {
                ImageMessages.setText(message, content);
                return new Chat(chat.toString());
            }
        }
        throw RunException.input("Invalid conversation of problem %s: it has no user message", problem.id());
    }

    private static JsonNode parsed(Problem problem) {
        try {
            return JSON.readTree(problem.chat().json());
        } catch (JsonProcessingException e) {
            throw new RunException(
                    FailureKind.INPUT,
                    "Invalid conversation of problem %s: %s".formatted(problem.id(), e.getOriginalMessage()),
                    e);
        }
    }
}
