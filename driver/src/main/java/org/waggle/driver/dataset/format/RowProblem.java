package org.waggle.driver.dataset.format;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.Serializable;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.waggle.common.data.Chat;
import org.waggle.common.data.Problem;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.schema.Values;
import org.waggle.executor.task.RowTask;

/**
 * Makes a problem of a row's columns. What is null or missing is absent from the problem, but for the question;
 * {@link RowNeeds} says whether it can be done without.
 *
 * @param settings which column is what
 */
public record RowProblem(RowTask settings) implements Serializable {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Set<String> REPLIES = Set.of(RowTask.COMPLETION, RowTask.CHOSEN, RowTask.REJECTED);
    private static final Set<String> PAIR = Set.of(RowTask.CHOSEN, RowTask.REJECTED);
    private static final Set<String> OWN = Set.of(RowTask.PROMPT, RowTask.MESSAGES, RowTask.TOOLS, RowTask.ANSWER);

    /** The problem; its id is the question's. */
    public Problem of(JsonNode row) throws BadRow {
        if (settings.hasSharedBeginnings()) {
            return compared(row);
        }
        boolean isChat = settings.columns().containsKey(RowTask.MESSAGES);
        JsonNode question = Values.present(row, column(isChat ? RowTask.MESSAGES : RowTask.PROMPT));
        if (!isChat && question.path(0).has(Messages.ROLE)) {
            throw new BadRow(
                    "column '%s' is a conversation (must be named by columns.messages)", column(RowTask.PROMPT));
        }
        Map<String, String> extra = extra(row);
        String answer = answer(row);
        if (!isChat) {
            return ChatColumn.restored(plain(
                    extracted(RowTask.PROMPT, Values.text(row, column(RowTask.PROMPT))), answer, extra));
        }
        ArrayNode messages = Messages.of(row, column(RowTask.MESSAGES));
        takeReply(messages, extra);
        return chat(row, messages, answer, extra);
    }

    /** A problem whose question is what its two replies begin with. */
    private Problem compared(JsonNode row) throws BadRow {
        SharedBeginning shared = SharedBeginning.of(row, column(RowTask.CHOSEN), column(RowTask.REJECTED));
        Map<String, String> extra = extra(row);
        extra.put(RowTask.CHOSEN, extracted(RowTask.CHOSEN, shared.chosen()));
        extra.put(RowTask.REJECTED, extracted(RowTask.REJECTED, shared.rejected()));
        return shared.messages().isEmpty()
                ? plain(shared.text(), answer(row), extra)
                : chat(row, shared.messages(), answer(row), extra);
    }

    private static Problem plain(String prompt, String answer, Map<String, String> extra) {
        return new Problem(Fingerprint.question(prompt).name(), prompt, answer, extra);
    }

    private Problem chat(JsonNode row, ArrayNode messages, String answer, Map<String, String> extra) throws BadRow {
        ObjectNode json = JSON.createObjectNode();
        json.set(RowTask.MESSAGES, messages);
        Optional<ArrayNode> tools = tools(row);
        tools.ifPresent(list -> json.set(RowTask.TOOLS, list));
        Chat chat = new Chat(json.toString());
        return new Problem(Fingerprint.question(chat.json()).name(), Messages.question(messages), chat, answer, extra);
    }

    /** An empty list stays one, as the text of the chat decides whether its problem is held out. */
    private Optional<ArrayNode> tools(JsonNode row) throws BadRow {
        Optional<JsonNode> tools = optional(row, RowTask.TOOLS)
                .filter(value -> !value.isTextual()
                        || !Set.of("", "null").contains(value.textValue().strip()));
        return tools.isEmpty() ? Optional.empty() : Optional.of(Messages.list(tools.get(), column(RowTask.TOOLS)));
    }

    private String answer(JsonNode row) throws BadRow {
        Optional<JsonNode> answer = optional(row, RowTask.ANSWER);
        return answer.isEmpty() ? "" : extracted(RowTask.ANSWER, Values.shown(answer.get()));
    }

    private Map<String, String> extra(JsonNode row) throws BadRow {
        Map<String, String> extra = new TreeMap<>();
        for (Map.Entry<String, String> column : settings.columns().entrySet()) {
            String name = column.getKey();
            if (!OWN.contains(name) && !(settings.hasSharedBeginnings() && PAIR.contains(name))) {
                Optional<String> value = REPLIES.contains(name)
                        ? Messages.reply(row, column.getValue())
                        : Values.optional(row, column.getValue()).map(Values::shown);
                if (value.isPresent()) {
                    extra.put(name, extracted(name, value.get()));
                }
            }
        }
        return extra;
    }

    /** A reply at the end is something to learn from, not part of the question. */
    private void takeReply(ArrayNode messages, Map<String, String> extra) throws BadRow {
        JsonNode last = messages.get(messages.size() - 1);
        if (!Messages.isAssistants(last)) {
            return;
        }
        if (settings.columns().containsKey(RowTask.COMPLETION) || settings.hasPreferences()) {
            throw new BadRow("the conversation ends with the assistant (must end before the reply in another column)");
        }
        if (messages.size() == 1) {
            throw new BadRow("the conversation has nothing but a reply");
        }
        WholeReply.keep(last, extra);
        boolean isSilent = extra.containsKey(RowTask.COMPLETION)
                && last.path(Messages.CONTENT).asText().isBlank();
        if (last.hasNonNull(Messages.CONTENT) && !isSilent) {
            extra.put(RowTask.COMPLETION, Messages.said(last, column(RowTask.MESSAGES)));
        }
        messages.remove(messages.size() - 1);
    }

    private String extracted(String name, String text) throws BadRow {
        return settings.extracted(name, text)
                .orElseThrow(() -> new BadRow(
                        "column '%s' has nothing like extract.%s: %s",
                        column(name), name, settings.extract().getOrDefault(name, "")));
    }

    private Optional<JsonNode> optional(JsonNode row, String name) throws BadRow {
        return settings.columns().containsKey(name) ? Values.optional(row, column(name)) : Optional.empty();
    }

    private String column(String name) {
        return settings.columns().getOrDefault(name, name);
    }
}
