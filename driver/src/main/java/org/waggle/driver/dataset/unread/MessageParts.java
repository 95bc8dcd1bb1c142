package org.waggle.driver.dataset.unread;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.waggle.common.storage.Json;
import org.waggle.driver.dataset.format.RowMessages;
import org.waggle.driver.dataset.format.ThinkingParts;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.schema.ColumnPath;
import org.waggle.driver.dataset.schema.ColumnTemplate;
import org.waggle.driver.dataset.schema.RowValues;
import org.waggle.driver.dataset.unread.Finding.Kind;
import org.waggle.executor.prompt.image.ImageFile;
import org.waggle.executor.prompt.image.ImageMessages;
import org.waggle.executor.prompt.task.Preprocessing;
import org.waggle.executor.prompt.task.RowTask;

/** Finds and changes the optional parts of a row's messages, and its template variables, as the dataset has them. */
record MessageParts(RowTask settings) {
    private static final String ROLE = "role";
    private static final String CONTENT = "content";
    private static final String TYPE = "type";

    private static final List<String> HOLDERS = List.of(
            RowTask.MESSAGES,
            RowTask.HISTORY,
            RowTask.SYSTEM,
            RowTask.COMPLETION,
            RowTask.CHOSEN,
            RowTask.REJECTED,
            RowTask.TEMPLATE_VARIABLES);

    /** Tool calls have a check of their own, and most templates match results to calls by order instead of by id. */
    private static final Set<String> UNPROBED = Set.of(ROLE, CONTENT, "tool_calls", "tool_call_id", "id");

    private static final Set<String> ASSISTANTS = Set.of("assistant", "gpt");
    private static final Set<String> TOOLS = Set.of("tool", "function", "observation", "ipython");
    private static final Set<String> TEXT_TYPES = Set.of("text", "input_text", "output_text");

    /** One occurrence of a part: a key of a message, of a content part or of the template variables. */
    record Slot(Finding finding, ObjectNode owner, String key) {
        JsonNode value() {
            return owner.path(key);
        }
    }

    /** Returns the columns that hold messages, each as a list. */
    Map<String, JsonNode> conversations(JsonNode row) throws BadRow {
        Map<String, JsonNode> found = values(row);
        found.values().removeIf(value -> !value.isArray() || !isMessage(value.path(0)));
        return found;
    }

    /** Returns the messages that SFT imitates: the assistant's turns in the completion, or else in the conversation. */
    List<JsonNode> replies(JsonNode row) throws BadRow {
        String column = settings.columns()
                .getOrDefault(RowTask.COMPLETION, settings.columns().getOrDefault(RowTask.MESSAGES, ""));
        JsonNode value = values(row).getOrDefault(column, MissingNode.getInstance());
        JsonNode turns = value.isObject() ? JsonNodeFactory.instance.arrayNode().add(value) : value;
        if (!isMessage(turns.path(0))) {
            return List.of();
        }
        // Reading gives the assistant its standard name, and turns every mask into a weight.
        return Json.elements(RowMessages.conversation(turns, column))
                .filter(turn -> ASSISTANTS.contains(turn.path(ROLE).asText())
                        && turn.path("weight").asDouble(1) != 0)
                .toList();
    }

    List<Slot> of(JsonNode row) throws BadRow {
        List<Slot> slots = new ArrayList<>();
        values(row).forEach((column, value) -> addSlots(column, value, slots::add));
        return slots;
    }

    /** Returns a copy of a row in which every occurrence of a part is changed, so that both sides of a pair agree. */
    JsonNode changed(JsonNode row, Finding part, Consumer<Slot> change) throws BadRow {
        JsonNode copy = row.deepCopy();
        for (Map.Entry<String, JsonNode> column : values(copy).entrySet()) {
            List<Slot> slots = new ArrayList<>();
            addSlots(column.getKey(), column.getValue(), slots::add);
            slots.stream().filter(slot -> slot.finding().equals(part)).forEach(change);
            if (!slots.isEmpty()) {
                ColumnPath.replace(copy, column.getKey(), column.getValue());
            }
        }
        return copy;
    }

    private Map<String, JsonNode> values(JsonNode row) throws BadRow {
        Map<String, JsonNode> values = new LinkedHashMap<>();
        for (String role : HOLDERS) {
            String column = settings.columns().get(role);
            if (column != null && !ColumnTemplate.is(column)) {
                JsonNode value = ColumnPath.value(row, column);
                // Beside a text prompt, a completion that looks like JSON is what the model should write.
                boolean isLiteral = value.isTextual()
                        && role.equals(RowTask.COMPLETION)
                        && settings.columns().containsKey(RowTask.PROMPT);
                values.put(column, isLiteral ? value : withReasoning(RowValues.parsedWithItems(value)));
            }
        }
        return values;
    }

    /** Thinking parts are checked as the reasoning that they become. */
    private JsonNode withReasoning(JsonNode value) {
        if (!(settings.preprocessing() instanceof Preprocessing.Standard)) {
            return value;
        }
        JsonNode copy = value.deepCopy();
        (copy.isArray() ? copy : List.of(copy)).forEach(ThinkingParts::moved);
        return copy;
    }

    private static boolean isMessage(JsonNode value) {
        return value.has(ROLE) || (value.has("from") && value.has("value"));
    }

    private void addSlots(String column, JsonNode value, Consumer<Slot> slots) {
        if (column.equals(settings.columns().get(RowTask.TEMPLATE_VARIABLES))) {
            addKeys(value, Kind.VARIABLE, Set.of(), slots);
            return;
        }
        for (JsonNode each : value instanceof ArrayNode list ? list : List.of(value)) {
            if (each instanceof ObjectNode message && isMessage(message)) {
                addSlots(message, slots);
            }
        }
    }

    private static void addSlots(ObjectNode message, Consumer<Slot> slots) {
        String speaker = message.hasNonNull(ROLE) ? ROLE : "from";
        String text = message.hasNonNull(CONTENT) ? CONTENT : "value";
        String role = message.path(speaker).asText();
        addKeys(message, Kind.KEY, UNPROBED, slot -> {
            // Only the assistant's turns have a loss to weight, and a result's name repeats that of its call.
            boolean isRoutine = (slot.key().equals("weight") && !ASSISTANTS.contains(role))
                    || (slot.key().equals("name") && TOOLS.contains(role));
            if (!isRoutine && !slot.key().equals(speaker) && !slot.key().equals(text)) {
                slots.accept(slot);
            }
        });
        JsonNode content = message.path(text);
        if (content.isContainerNode() && !content.isEmpty() && !TOOLS.contains(role)) {
            slots.accept(new Slot(new Finding(Kind.CONTENT, role), message, text));
            Json.elements(content).filter(part -> part.has(TYPE)).forEach(part -> addPart((ObjectNode) part, slots));
        }
    }

    private static void addPart(ObjectNode part, Consumer<Slot> slots) {
        // Its image has been read. A probe would miss that if a column supplied the same one in its place.
        if (part.path(ImageMessages.IMAGE).asText().startsWith(ImageFile.REFERENCE)) {
            addKeys(part, Kind.PART_KEY, Set.of(TYPE, "text", ImageMessages.IMAGE), slots);
            return;
        }
        addKeys(part, Kind.PART_KEY, Set.of(TYPE, "text"), slots);
        String type = part.path(TYPE).asText();
        if (!TEXT_TYPES.contains(type)) {
            slots.accept(new Slot(new Finding(Kind.PART_TYPE, type), part, TYPE));
        }
    }

    private static void addKeys(JsonNode object, Kind kind, Set<String> skipped, Consumer<Slot> slots) {
        object.properties().stream()
                .filter(field -> !skipped.contains(field.getKey()) && !RowValues.isEmpty(field.getValue()))
                .forEach(field ->
                        slots.accept(new Slot(new Finding(kind, field.getKey()), (ObjectNode) object, field.getKey())));
    }
}
