package org.waggle.driver.dataset.format;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.waggle.common.storage.CellJson;
import org.waggle.common.storage.Json;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.executor.prompt.image.ImageFile;
import org.waggle.executor.prompt.image.ImageMessages;
import org.waggle.executor.prompt.task.RowTask;

/**
 * OpenAI's fine-tuning files: conversations in {@code messages}, with optional {@code tools}. Weights and tool calls
 * are interpreted when a conversation is tokenized.
 */
record OpenAiChat() implements DatasetFormat {
    /** Other names of the standard roles. Names that some templates need, such as GLM's observation, are not here. */
    private static final Map<String, String> ROLES =
            Map.of("developer", RowMessages.SYSTEM, "human", RowMessages.USER, "gpt", RowMessages.ASSISTANT);

    /** The keys with which other trainers' datasets exclude a turn from the loss. */
    private static final List<String> LOSS_FLAGS =
            List.of("loss", "loss_mask", "step_loss_mask", "loss_weight", "train", "training", "trainable");

    private static final Predicate<String> OFF =
            Pattern.compile("(?i)false|0(\\.0+)?").asMatchPredicate();

    @Override
    public String name() {
        return "language modeling (OpenAI messages)";
    }

    @Override
    public boolean matches(Roles roles) {
        return roles.isIn(RowTask.MESSAGES, "messages");
    }

    /**
     * Adapts a message for chat templates, in place: its role gets the standard name, a loss flag that is false or 0
     * (or torchtune's {@code masked: true}) becomes {@code weight: 0}, and a list of text parts becomes a string.
     * Rejects parts that are neither text nor an image that has been replaced by its {@link ImageFile#reference}.
     */
    static void convert(ObjectNode message, String column) throws BadRow {
        String role = message.path(RowMessages.ROLE).asText();
        message.put(RowMessages.ROLE, ROLES.getOrDefault(role, role));
        if (RowMessages.is(message, RowMessages.ASSISTANT)
                && !message.hasNonNull(RowMessages.WEIGHT)
                && isMasked(message)) {
            message.put(RowMessages.WEIGHT, 0);
        }
        if (!(message.path(RowMessages.CONTENT) instanceof ArrayNode parts)) {
            return;
        }
        for (JsonNode part : parts) {
            String type = part.path("type").asText();
            boolean isRead = part.path(ImageMessages.IMAGE).asText().startsWith(ImageFile.REFERENCE);
            if (type.matches("tool_(use|result)")) {
                throw new BadRow(
                        "column '%s' has a message with a part of type %s (store calls in tool_calls, and results in messages with the role tool)",
                        column, type);
            }
            if (type.matches("(input_)?(image|audio|video|file)(_url)?") && !isRead) {
                throw new BadRow(
                        "column '%s' has a message with a part of type %s (must be text%s)",
                        column,
                        type,
                        type.contains(ImageMessages.IMAGE)
                                ? "; only a vision-language model reads images, and only in the user's messages"
                                : "");
            }
        }
        if (Json.elements(parts).allMatch(part -> part.path("text").isTextual())) {
            message.put(
                    RowMessages.CONTENT,
                    Json.elements(parts).map(part -> part.path("text").asText()).collect(Collectors.joining()));
        }
    }

    private static boolean isMasked(JsonNode value) {
        return value.hasNonNull(RowMessages.WEIGHT)
                ? value.get(RowMessages.WEIGHT).isNumber()
                        && value.get(RowMessages.WEIGHT).asDouble() == 0
                : value.path("masked").asBoolean()
                        || LOSS_FLAGS.stream()
                                .anyMatch(flag -> OFF.test(value.path(flag).asText()));
    }

    /**
     * Rejects masked content parts or spans of assistant turns, such as axolotl's {@code train_detail}, which would be
     * trained on.
     *
     * @param turns a column's value as the dataset has it
     */
    static void refusePartialMasks(JsonNode turns, String column) throws BadRow {
        boolean isList = turns.isArray() || RowMessages.isConversation(turns);
        for (JsonNode turn : isList ? CellJson.parsed(turns) : List.of(turns)) {
            for (Map.Entry<String, JsonNode> field : turn.properties()) {
                if (field.getValue().isArray()
                        && Json.elements(field.getValue()).anyMatch(OpenAiChat::isMasked)
                        && !isMasked(turn)
                        && RowMessages.is(RowMessages.converted(turn.deepCopy(), column), RowMessages.ASSISTANT)) {
                    throw new BadRow(
                            "column '%s' masks part of a turn in '%s' (only whole turns can be masked, with weight: 0)",
                            column, field.getKey());
                }
            }
        }
    }
}
