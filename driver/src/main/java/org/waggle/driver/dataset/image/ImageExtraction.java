package org.waggle.driver.dataset.image;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.waggle.common.episode.Chats;
import org.waggle.common.storage.CellJson;
import org.waggle.common.storage.Json;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.schema.ColumnPath;
import org.waggle.driver.dataset.schema.ColumnTemplate;
import org.waggle.driver.dataset.schema.RowValues;
import org.waggle.driver.dataset.schema.SizeLimit;
import org.waggle.driver.dataset.source.MediaReferences;
import org.waggle.executor.prompt.image.ImageFile;
import org.waggle.executor.prompt.image.ImageMessages;
import org.waggle.executor.prompt.task.RowTask;

/** Moves the images of one row into {@link RowImages#COLUMN}, and leaves their references in their places. */
final class ImageExtraction {
    private static final int MAX_BYTES = SizeLimit.TEXT_BYTES * SizeLimit.BINARY_FACTOR;

    /** The roles whose columns may hold a prompt's messages. Completions may repeat their prompt. */
    private static final List<String> CONVERSATIONS = List.of(
            RowTask.MESSAGES, RowTask.HISTORY, RowTask.CHAT, RowTask.COMPLETION, RowTask.CHOSEN, RowTask.REJECTED);

    private static final Set<String> USERS = Set.of("user", "human");
    private static final Set<String> TYPES = Set.of(ImageMessages.IMAGE, "image_url", "input_image");

    /** The keys under which transformers and OpenAI's APIs take a part's image. */
    private static final List<String> PAYLOADS = List.of(ImageMessages.IMAGE, "image_url", "url", "path", "base64");

    private final ObjectNode row;
    private final @Nullable MediaReferences references;
    private final String file;
    private final ObjectNode found = JsonNodeFactory.instance.objectNode();
    private int bytes;

    /** Takes a row that it may change, and the URI of its file, which is empty for a table. */
    ImageExtraction(ObjectNode row, @Nullable MediaReferences references, String file) {
        this.row = row;
        this.references = references;
        this.file = file;
    }

    /** Returns the row, given the column of each role. */
    ObjectNode of(Map<String, String> columns) throws BadRow {
        if (columns.containsKey(RowTask.IMAGES)) {
            readColumn(columns.get(RowTask.IMAGES));
        }
        for (String column : conversations(columns)) {
            readParts(column);
        }
        return found.isEmpty() || references == null ? row : row.set(RowImages.COLUMN, found);
    }

    private List<String> conversations(Map<String, String> columns) throws BadRow {
        // Beside a text prompt, a completion that looks like JSON is what the model should write.
        boolean isLiteral = columns.containsKey(RowTask.PROMPT)
                && ColumnPath.value(row, columns.getOrDefault(RowTask.COMPLETION, RowTask.COMPLETION))
                        .isTextual();
        return CONVERSATIONS.stream()
                .filter(role -> !(isLiteral && role.equals(RowTask.COMPLETION)))
                .flatMap(role -> Stream.ofNullable(columns.get(role)))
                .distinct()
                .toList();
    }

    private void readColumn(String column) throws BadRow {
        JsonNode value = CellJson.parsed(ColumnPath.value(row, column));
        ArrayNode replaced = found.arrayNode();
        for (JsonNode image : value.isArray() ? value : List.of(value)) {
            if (isAbsent(image)) {
                replaced.addNull();
            } else {
                String reference = read(image, column);
                replaced.add(reference);
                found.withArray(RowImages.LISTED).add(reference);
            }
        }
        if (found.has(RowImages.LISTED)) {
            replace(column, value.isArray() ? replaced : replaced.get(0));
        }
    }

    /** Arrow and pandas may give a missing struct as one whose fields are null. */
    private static boolean isAbsent(JsonNode value) {
        return RowValues.isEmpty(value)
                || (value.isObject() && Json.elements(value).allMatch(JsonNode::isNull));
    }

    private void readParts(String column) throws BadRow {
        JsonNode stored = ColumnPath.value(row, column);
        if (stored.isTextual() && !stored.asText().contains(ImageMessages.IMAGE)) {
            return;
        }
        JsonNode value = RowValues.parsedWithItems(stored);
        List<ObjectNode> parts = new ArrayList<>();
        // The rollouts table stores a conversation as an object, with its tools.
        (value.isObject() ? value.path(Chats.MESSAGES) : value).forEach(message -> parts.addAll(imageParts(message)));
        for (int index = 0; index < parts.size(); index++) {
            readPart(parts.get(index), index, column);
        }
        if (!parts.isEmpty()) {
            replace(column, stored.isTextual() ? new TextNode(value.toString()) : value);
        }
    }

    /** Images in other messages than the user's stay, and are refused when the message is read. */
    private static List<ObjectNode> imageParts(JsonNode message) {
        boolean isUsers = USERS.contains(
                message.path(Chats.ROLE).asText(message.path("from").asText()));
        return Json.elements(message.path(message.hasNonNull(Chats.CONTENT) ? Chats.CONTENT : "value"))
                .filter(part ->
                        isUsers && TYPES.contains(part.path(ImageMessages.TYPE).asText()))
                .map(ObjectNode.class::cast)
                .toList();
    }

    /** Other keys stay in the part, so that they are reported as not read. */
    private void readPart(ObjectNode part, int index, String column) throws BadRow {
        Optional<JsonNode> payload = PAYLOADS.stream()
                .map(part::path)
                .filter(value -> !isAbsent(value))
                .findFirst();
        part.remove(PAYLOADS);
        if (payload.isPresent() && payload.get() instanceof ObjectNode address && address.has("url")) {
            payload = Optional.of(address.remove("url")).filter(value -> !isAbsent(value));
            part.setAll(address);
        }
        // The LLaVA mixes number their placeholders in the order that they have anyway.
        if (part.path("index").asInt(-1) == index) {
            part.remove("index");
        }
        part.put(ImageMessages.TYPE, ImageMessages.IMAGE)
                .put(ImageMessages.IMAGE, payload.isPresent() ? read(payload.get(), column) : ImageFile.REFERENCE);
    }

    private String read(JsonNode value, String column) throws BadRow {
        if (references == null) {
            return ImageFile.REFERENCE;
        }
        ImageFile image;
        try {
            image = new ImageFile(references.bytes(value, file, MAX_BYTES - bytes + 1));
        } catch (BadRow e) {
            throw new BadRow("column '%s': %s", column, e.reason());
        }
        bytes += image.bytes().length;
        if (bytes > MAX_BYTES) {
            throw new BadRow("its images are larger than the limit of %d MB (shrink them)", MAX_BYTES / 1_000_000);
        }
        String reference = image.reference();
        found.withObject("/" + RowImages.FILES).put(reference, image.bytes());
        return reference;
    }

    private void replace(String column, JsonNode value) throws BadRow {
        if (row.has(column) || !ColumnTemplate.is(column)) {
            found.withArray(RowImages.REPLACED)
                    .add(ColumnPath.step(RowValues.names(row), column)
                            .orElseThrow()
                            .column());
            ColumnPath.replace(row, column, value);
        }
    }
}
