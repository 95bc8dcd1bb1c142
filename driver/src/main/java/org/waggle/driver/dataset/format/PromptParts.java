package org.waggle.driver.dataset.format;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.waggle.common.data.Chat;
import org.waggle.common.episode.Chats;
import org.waggle.common.storage.CellJson;
import org.waggle.common.storage.Json;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.schema.RowValues;
import org.waggle.driver.dataset.schema.Schema;
import org.waggle.executor.prompt.Prefill;
import org.waggle.executor.prompt.image.ImageMessages;
import org.waggle.executor.prompt.task.RowTask;

/** Adds the optional parts of a row to its prompt: system message, history, context, input, choices and tools. */
record PromptParts(RoleValues row, AnswerChoices choices) {
    /** The template variable that verl's datasets store in a column of its own. */
    static final String THINKING = "enable_thinking";

    /**
     * The minimum length, in characters, at which a column's text counts as already quoted in the prompt and is not
     * added again. A shorter match may be a coincidence.
     */
    private static final int QUOTED_CHARACTERS = 24;

    /**
     * Returns the prompt's messages with the row's optional parts added, such as the system message and the chat
     * history.
     */
    ArrayNode around(List<JsonNode> prompt) throws BadRow {
        ArrayNode messages = JsonNodeFactory.instance.arrayNode();
        if (RowMessages.lastIndexOf(prompt, RowMessages.ASSISTANT) < 0) {
            addHistory(messages);
        }
        messages.addAll(prompt);
        if (row.has(RowTask.PROMPT) && messages.get(messages.size() - 1) instanceof ObjectNode last) {
            ImageMessages.setText(last, extended(ImageMessages.text(last)));
        }
        String system = system();
        if (!system.isEmpty() && !RowMessages.is(messages.get(0), RowMessages.SYSTEM)) {
            messages.insert(0, RowMessages.message(RowMessages.SYSTEM, system));
        } else if (!system.isEmpty() && messages.get(0) instanceof ObjectNode first) {
            String own = first.path(RowMessages.CONTENT).asText("");
            first.put(RowMessages.CONTENT, own.contains(system.strip()) ? own : (system + "\n\n" + own).strip());
        }
        return messages;
    }

    /** Returns the system column's text. The column may hold it as messages or as content parts. */
    private String system() throws BadRow {
        JsonNode value = row.value(RowTask.SYSTEM);
        if (value.has(RowMessages.ROLE) && value.has(RowMessages.CONTENT)) {
            value = JsonNodeFactory.instance.arrayNode().add(value);
        } else if (value.path(0).has("text")) {
            ArrayNode messages = JsonNodeFactory.instance.arrayNode();
            messages.add(RowMessages.message(RowMessages.SYSTEM, "").<ObjectNode>set(RowMessages.CONTENT, value));
            value = messages;
        }
        if (!RowMessages.isConversation(value)) {
            return row.text(RowTask.SYSTEM);
        }
        return row.extracted(
                RowTask.SYSTEM,
                Json.elements(RowMessages.conversation(value, row.column(RowTask.SYSTEM)))
                        .map(message -> message.path(RowMessages.CONTENT))
                        .filter(content -> !RowValues.isEmpty(content))
                        .map(RowValues::shown)
                        .collect(Collectors.joining("\n\n")));
    }

    private String extended(String text) throws BadRow {
        return Stream.of(part(RowTask.CONTEXT, text), text, part(RowTask.INPUT, text), choices.listing())
                .filter(part -> !part.isEmpty())
                .collect(Collectors.joining("\n\n"));
    }

    private String part(String role, String prompt) throws BadRow {
        String part = row.text(role);
        return part.equals(prompt) || (part.length() >= QUOTED_CHARACTERS && prompt.contains(part)) ? "" : part;
    }

    private void addHistory(ArrayNode messages) throws BadRow {
        JsonNode history = row.value(RowTask.HISTORY);
        if (RowValues.isEmpty(history)) {
            return;
        }
        for (JsonNode turn : RowMessages.list(history, row.column(RowTask.HISTORY))) {
            if (turn.isArray() && turn.size() == 2) {
                messages.add(RowMessages.message(RowMessages.USER, RowValues.shown(turn.get(0))));
                messages.add(RowMessages.message(RowMessages.ASSISTANT, RowValues.shown(turn.get(1))));
            } else {
                messages.add(RowMessages.converted(turn, row.column(RowTask.HISTORY)));
            }
        }
    }

    /**
     * Returns the input of the chat template. An empty list of tools is kept, because the hash of this JSON decides the
     * row's split.
     */
    Chat chat(ArrayNode messages, boolean isPrefilled) throws BadRow {
        ObjectNode chat = JsonNodeFactory.instance.objectNode();
        chat.set(RowTask.MESSAGES, messages);
        templateInputs(row).properties().forEach(input -> chat.putIfAbsent(input.getKey(), input.getValue()));
        if (listsTools(messages.path(0), chat.path(RowTask.TOOLS))) {
            chat.remove(RowTask.TOOLS);
        }
        if (isPrefilled) {
            chat.put(Prefill.KEY, true);
        }
        return new Chat(chat.toString());
    }

    /** Whether a system message already defines the tools, as in Hermes' datasets. */
    private static boolean listsTools(JsonNode message, JsonNode tools) {
        String text = message.path(RowMessages.CONTENT).asText();
        int start = text.indexOf("<tools>");
        int end = text.lastIndexOf("</tools>");
        return RowMessages.is(message, RowMessages.SYSTEM)
                && start >= 0
                && end > start
                && !tools.isEmpty()
                && Json.elements(tools)
                        .map(tool -> Chats.function(tool).path("name").asText())
                        .allMatch(text.substring(start, end)::contains);
    }

    /** Returns the tools and template variables of a row. */
    static ObjectNode templateInputs(RoleValues row) throws BadRow {
        ObjectNode chat = JsonNodeFactory.instance.objectNode();
        String role = row.has(RowTask.PROMPT_TOOLS) ? RowTask.PROMPT_TOOLS : RowTask.TOOLS;
        JsonNode tools = row.value(role);
        if (tools.isContainerNode()
                || !Set.of("", "null").contains(tools.asText().strip())) {
            ArrayNode definitions = chat.putArray(RowTask.TOOLS);
            RowMessages.list(tools, row.column(role))
                    .forEach(tool -> definitions.add(role.equals(RowTask.TOOLS) ? tool : Xlam.schema(tool)));
        }
        JsonNode variables = CellJson.parsed(row.value(RowTask.TEMPLATE_VARIABLES));
        if (!variables.isObject() && !RowValues.isEmpty(variables)) {
            if (row.column(RowTask.TEMPLATE_VARIABLES).strip().equalsIgnoreCase(THINKING)) {
                return chat.set(THINKING, Schema.typed(variables));
            }
            throw new BadRow(
                    "column '%s' is %s (must be an object)",
                    row.column(RowTask.TEMPLATE_VARIABLES), RowValues.kind(variables));
        }
        variables.properties().stream()
                .filter(variable -> !variable.getValue().isNull())
                .forEach(variable -> chat.putIfAbsent(variable.getKey(), variable.getValue()));
        return chat;
    }

    boolean hasTemplateInputs() throws BadRow {
        return !RowValues.isEmpty(row.value(RowTask.TEMPLATE_VARIABLES))
                || !RowValues.isEmpty(row.value(RowTask.TOOLS));
    }
}
