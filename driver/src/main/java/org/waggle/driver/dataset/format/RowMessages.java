package org.waggle.driver.dataset.format;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.waggle.common.data.Chat;
import org.waggle.common.data.Problem;
import org.waggle.common.episode.Chats;
import org.waggle.common.storage.CellJson;
import org.waggle.common.storage.Json;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.schema.RowValues;
import org.waggle.executor.prompt.image.ImageMessages;
import org.waggle.executor.prompt.task.RowTask;

/** Reads and compares chat messages. */
public final class RowMessages {
    static final String ROLE = "role";
    static final String CONTENT = "content";
    static final String WEIGHT = "weight";
    static final String SYSTEM = "system";
    static final String USER = "user";
    static final String ASSISTANT = "assistant";

    private static final String CALLS = "tool_calls";

    private RowMessages() {}

    static ObjectNode message(String role, String content) {
        return JsonNodeFactory.instance.objectNode().put(ROLE, role).put(CONTENT, content);
    }

    /** Returns a copy of the conversation in a column: at least one message, each with a role. */
    public static ArrayNode of(JsonNode row, String column) throws BadRow {
        return conversation(RowValues.present(row, column), column);
    }

    /** Like {@link #of}, for the value of the column. */
    public static ArrayNode conversation(JsonNode value, String column) throws BadRow {
        ArrayNode given = list(value, column);
        given.forEach(ThinkingParts::moved);
        ArrayNode messages = standardized(given, column);
        messages.forEach(message -> RecordContent.written((ObjectNode) message));
        return messages;
    }

    /** Like {@link #conversation}, but objects and thinking parts stay in the content, as in TRL. */
    static ArrayNode withObjects(JsonNode value, String column) throws BadRow {
        return standardized(list(value, column), column);
    }

    private static ArrayNode standardized(ArrayNode messages, String column) throws BadRow {
        if (messages.isEmpty()) {
            throw new BadRow("column '%s' is empty", column);
        }
        for (int i = 0; i < messages.size(); i++) {
            messages.set(i, standard(messages.get(i), column));
        }
        return CallMessages.joined(messages, column);
    }

    /** Converts a message of any known format to role and content; may modify its argument. */
    static ObjectNode converted(JsonNode value, String column) throws BadRow {
        return RecordContent.written(standard(ThinkingParts.moved(value), column));
    }

    private static ObjectNode standard(JsonNode value, String column) throws BadRow {
        if (!(value instanceof ObjectNode object)) {
            throw new BadRow(
                    "column '%s' has an item that is %s (must be a message with role and content)",
                    column, RowValues.kind(value));
        }
        ObjectNode message = ShareGpt.converted(object, column);
        if (!message.path(ROLE).isTextual()) {
            throw new BadRow(
                    "column '%s' has a message without role (it has: %s)",
                    column, String.join(", ", RowValues.names(message)));
        }
        OpenAiChat.convert(message, column);
        readCalls(message, column);
        return message;
    }

    /**
     * Normalizes a message's tool calls to a list, in place. Tables often store calls as JSON text, since their
     * arguments differ in type, and use blank text for no call.
     */
    private static void readCalls(ObjectNode message, String column) throws BadRow {
        JsonNode calls = CellJson.parsed(message.path(CALLS));
        if (calls.isArray()) {
            message.set(CALLS, list(calls, column));
        } else if (calls.isObject() && !calls.isEmpty()) {
            message.putArray(CALLS).add(calls);
        } else if (calls.isObject()
                || (calls.isTextual() && calls.asText().strip().matches("|null"))) {
            message.remove(CALLS);
        }
    }

    /** Returns a copy of a list. The list, or each of its items, may be JSON text. */
    static ArrayNode list(JsonNode value, String column) throws BadRow {
        JsonNode list = RowValues.parsedWithItems(value.deepCopy());
        if (list instanceof ArrayNode array) {
            return array;
        }
        if (list.asText().startsWith("[{")) {
            throw new BadRow(
                    "column '%s' is text that starts like a list but is not valid JSON (save nested data as JSONL or Parquet)",
                    column);
        }
        throw new BadRow("column '%s' is %s (must be a list)", column, RowValues.kind(list));
    }

    /** Returns whether a value is a list of messages, or a string that holds such a list as JSON. */
    public static boolean isConversation(JsonNode value) {
        JsonNode first = CellJson.parsed(value).path(0);
        return (first.has(ROLE) && first.has(CONTENT))
                || ((first.has("from") || first.has(ROLE)) && first.has("value"));
    }

    /** Returns the last user message, which stands for the conversation where a single text is needed. */
    static String question(ArrayNode messages) throws BadRow {
        int last = lastIndexOf(Json.elements(messages).toList(), USER);
        if (last < 0) {
            throw new BadRow("the conversation has no user message");
        }
        JsonNode message = messages.get(last);
        return ImageMessages.hasImage(message) ? ImageMessages.text(message) : RowValues.any(message, CONTENT);
    }

    /** Returns the texts of a conversation's messages. */
    public static List<String> contents(Chat chat) {
        return messages(chat).findParents(CONTENT).stream()
                .map(message -> ImageMessages.hasImage(message)
                        ? ImageMessages.text(message)
                        : message.path(CONTENT).asText())
                .toList();
    }

    /** Returns the text of the system message with which a problem's conversation opens, if it does. */
    public static Optional<String> system(Problem problem) {
        return Optional.of(messages(problem.chat()).path(0))
                .filter(message -> is(message, SYSTEM))
                .map(message -> message.path(CONTENT).textValue());
    }

    /** Whether a conversation has an assistant turn. */
    public static boolean hasAssistantTurn(Chat chat) {
        return Json.elements(messages(chat)).anyMatch(message -> is(message, ASSISTANT));
    }

    /** Returns the problem of a row that ends after some replies and a question; empty if the prompt is no longer. */
    public static Optional<Problem> opening(Problem problem, RowTask settings, int replies) {
        // Without a history, a text prompt is no conversation.
        return opening(problem, replies)
                .map(first -> settings.columns().containsKey(RowTask.PROMPT)
                                && messages(first.chat()).size() == 1
                                && Chats.tree(first.chat()).size() == 1
                        ? new Problem(first.id(), first.prompt(), Chat.NONE, first.answer(), first.extra())
                        : first);
    }

    /** As {@link #opening(Problem, RowTask, int)}, but always as a conversation. */
    public static Optional<Problem> opening(Problem problem, int replies) {
        JsonNode chat =
                CellJson.parsed(JsonNodeFactory.instance.textNode(problem.chat().json()));
        ArrayNode opening = JsonNodeFactory.instance.arrayNode();
        boolean isAsked = false;
        int passed = 0;
        for (JsonNode message : chat.path(RowTask.MESSAGES)) {
            if (isAsked && is(message, ASSISTANT) && ++passed > replies) {
                Chat first = new Chat(
                        ((ObjectNode) chat).set(RowTask.MESSAGES, opening).toString());
                return Optional.of(new Problem(
                        problem.id(), opening.get(0).path(CONTENT).asText(), first, problem.answer(), problem.extra()));
            }
            isAsked |= is(message, USER);
            opening.add(message);
        }
        return Optional.empty();
    }

    /**
     * Returns a problem whose conversation is only a user's text as the problem with that text, and any other as it is.
     */
    private static Problem asTextIfLone(Problem problem) {
        JsonNode messages = messages(problem.chat());
        JsonNode content = messages.path(0).path(CONTENT);
        return messages.size() == 1 && is(messages.get(0), USER) && content.isTextual()
                ? new Problem(problem.id(), content.asText(), Chat.NONE, problem.answer(), problem.extra())
                : problem;
    }

    /** Returns what a conversation has beside its turns: a leading system message, tools and template variables. */
    public static String frame(Problem problem) {
        ObjectNode chat = Chats.tree(Chats.of(problem));
        JsonNode first = chat.path(RowTask.MESSAGES).path(0);
        return (is(first, SYSTEM) ? first.path(CONTENT).toString() : "") + chat.without(RowTask.MESSAGES);
    }

    /** Returns a problem without its {@link #frame}, and as text if one message remains. */
    public static Problem unframed(Problem problem) {
        if (problem.chat().isEmpty()) {
            return problem;
        }
        ObjectNode chat = JsonNodeFactory.instance.objectNode();
        ArrayNode turns = chat.putArray(RowTask.MESSAGES);
        // File formats order a message's keys differently.
        Json.elements(messages(problem.chat()))
                .dropWhile(message -> is(message, SYSTEM))
                .forEach(message -> turns.addObject().setAll(new TreeMap<>(fields(message))));
        return asTextIfLone(new Problem(
                problem.id(), problem.prompt(), new Chat(chat.toString()), problem.answer(), problem.extra()));
    }

    private static JsonNode messages(Chat chat) {
        return CellJson.parsed(JsonNodeFactory.instance.textNode(chat.json())).path(RowTask.MESSAGES);
    }

    static boolean is(JsonNode message, String role) {
        return message.path(ROLE).asText().equals(role);
    }

    /** Returns the index of the last message with a role, or -1. */
    static int lastIndexOf(List<JsonNode> messages, String role) {
        return IntStream.range(0, messages.size())
                .filter(i -> is(messages.get(i), role))
                .max()
                .orElse(-1);
    }

    /** Returns the stripped content of the last message. */
    static String lastText(List<JsonNode> messages) {
        return ImageMessages.text(messages.get(messages.size() - 1)).strip();
    }

    static boolean endsWith(List<JsonNode> messages, List<JsonNode> end) {
        int offset = messages.size() - end.size();
        return offset >= 0
                && IntStream.range(0, end.size()).allMatch(i -> areEqual(messages.get(offset + i), end.get(i)));
    }

    /** Compares two messages, ignoring the nulls that Arrow fills in for missing keys. */
    static boolean areEqual(JsonNode one, JsonNode other) {
        return fields(one).equals(fields(other));
    }

    private static Map<String, JsonNode> fields(JsonNode message) {
        return message.properties().stream()
                .filter(field -> !field.getValue().isNull())
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }
}
