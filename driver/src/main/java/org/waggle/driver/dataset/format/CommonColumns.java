package org.waggle.driver.dataset.format;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.waggle.driver.dataset.schema.Schema;
import org.waggle.executor.prompt.task.RowTask;

/** Assigns the column roles that all dataset formats share, such as prompt, answer and system message. */
final class CommonColumns {
    private static final Pattern MESSAGES_AS_TEXT = Pattern.compile("\\s*\\[\\s*\\{\\s*[\"'](role|content|from)[\"']");

    private static final Pattern OBJECTS_AS_TEXT = Pattern.compile("\\s*\\[\\s*\\{");

    /** The start of a path into the request that NeMo Gym stores in each row. */
    static final String REQUEST = "responses_create_params.";

    static final List<String> PROMPTS = List.of("prompt", "question", "problem", "instruction", "text", "query");

    /** All of these answers are accepted, and SFT trains on the first. */
    static final String SQUAD_ANSWERS = "answers.text";

    /** TriviaQA's accepted answers, beside the usual one in {@code answer.value}. */
    private static final String TRIVIA_ANSWERS = "answer.aliases";

    static final List<String> ANSWERS = List.of(
            "reward_model.ground_truth",
            "reward_spec.ground_truth",
            TRIVIA_ANSWERS,
            "answer",
            "ground_truth",
            "target",
            "expected_answer",
            "final_answer",
            "solution",
            SQUAD_ANSWERS);

    private CommonColumns() {}

    static void assign(Roles roles) {
        roles.assign(RowTask.ANSWER, ANSWERS.toArray(String[]::new));
        roles.assign(RowTask.COMPLETION, "completion", "response", "output");
        preferFinalAnswer(roles);
        if (roles.isIn(RowTask.ANSWER, SQUAD_ANSWERS)) {
            roles.assign(RowTask.COMPLETION, SQUAD_ANSWERS + ".0");
        }
        if (roles.isIn(RowTask.ANSWER, TRIVIA_ANSWERS)) {
            roles.assign(RowTask.COMPLETION, "answer.value");
        }
        roles.assign(RowTask.SYSTEM, "system", "system_prompt", "system_message", REQUEST + "instructions");
        roles.assign(
                RowTask.TEMPLATE_VARIABLES,
                "chat_template_kwargs",
                PromptParts.THINKING,
                REQUEST + "metadata.chat_template_kwargs");
        assignPrompt(roles);
        if (roles.has(RowTask.MESSAGES)) {
            roles.assign(RowTask.TOOLS, "tools", "functions", REQUEST + "tools");
            return;
        }
        if (roles.isIn(RowTask.ANSWER, "expected_answer")) {
            roles.assign(RowTask.COMPLETION, "generated_solution");
        }
        roles.free("tools")
                .filter(column ->
                        roles.has(RowTask.PROMPT) && listsObjects(roles.schema().sample(column)))
                .ifPresent(column -> roles.columns().put(RowTask.PROMPT_TOOLS, column));
    }

    /** Beside a final answer, a sentence is the reply that leads to it. */
    private static void preferFinalAnswer(Roles roles) {
        String first = roles.columns().getOrDefault(RowTask.ANSWER, "");
        roles.free(ANSWERS.toArray(String[]::new))
                .filter(next -> next.strip().equalsIgnoreCase("final_answer"))
                .filter(next ->
                        roles.isIn(RowTask.ANSWER, "answer") && !roles.schema().isScalar(first))
                .ifPresent(next -> {
                    roles.columns().put(RowTask.ANSWER, next);
                    roles.columns().putIfAbsent(RowTask.COMPLETION, first);
                });
    }

    private static void assignPrompt(Roles roles) {
        Schema schema = roles.schema();
        Optional<String> prompt = roles.free(PROMPTS.toArray(String[]::new))
                .map(column -> column.strip().equalsIgnoreCase(RowTask.TEXT)
                        ? besideText(roles).orElse(column)
                        : column)
                .or(() -> roles.free("input")
                        .filter(column -> !schema.sample(column).isObject()));
        prompt.filter(column -> isConversation(schema.sample(column)))
                .or(() -> roles.free("messages", "conversations", "conversation", "context_messages")
                        .filter(column -> prompt.isEmpty() || schema.hasValues(column)))
                .or(() -> roles.free("chat", "dialogue", "dialog")
                        .filter(column -> prompt.isEmpty() && isConversation(schema.sample(column))))
                .or(() -> roles.free("context", REQUEST + "input")
                        .filter(column -> prompt.isEmpty() && RowMessages.isConversation(schema.sample(column))))
                .ifPresent(column -> roles.columns().put(RowTask.MESSAGES, column));
        if (!roles.has(RowTask.MESSAGES) && prompt.isPresent()) {
            roles.columns().put(RowTask.PROMPT, prompt.get());
            roles.assign(RowTask.CHAT, "chat");
            roles.free("history", "chat_history")
                    .filter(schema::isList)
                    .ifPresent(column -> roles.columns().put(RowTask.HISTORY, column));
        }
    }

    /** Returns the question of rows with a reply, if their {@code text} is its passage or was made from it. */
    private static Optional<String> besideText(Roles roles) {
        if (roles.schema().hasDerivedTexts()) {
            return roles.free("query", "input");
        }
        return roles.free("query")
                .filter(any -> roles.hasReply() && roles.schema().hasPassages());
    }

    /** Beside a text, a column of tools may also list the names of some. */
    static boolean listsObjects(JsonNode sample) {
        return sample.path(0).isObject()
                || OBJECTS_AS_TEXT.matcher(sample.asText()).lookingAt();
    }

    private static boolean isConversation(JsonNode sample) {
        return sample.isArray() || MESSAGES_AS_TEXT.matcher(sample.asText()).lookingAt();
    }
}
