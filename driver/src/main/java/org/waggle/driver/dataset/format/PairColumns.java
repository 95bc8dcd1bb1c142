package org.waggle.driver.dataset.format;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.io.Serializable;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.waggle.common.storage.Json;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.schema.ColumnPath;
import org.waggle.driver.dataset.schema.RowValues;
import org.waggle.executor.prompt.task.RowTask;

/**
 * Rewrites the preference pair of a valid row in place, in any dataset format.
 *
 * @param source the dataset's column of each role
 */
public record PairColumns(Map<String, String> source) implements Serializable {
    /** Returns the column of each role in a row that has been {@linkplain #binarize binarized}. */
    public Map<String, String> roles() {
        Map<String, String> roles = new TreeMap<>(source);
        if (UltraFeedback.isRated(source)) {
            List.of(RowTask.CHOSEN, RowTask.REJECTED).forEach(role -> roles.put(role, role));
        }
        return roles;
    }

    /** Copies the best and worst of a list of rated completions to chosen and rejected. Other rows do not change. */
    public void binarize(ObjectNode row) throws BadRow {
        if (UltraFeedback.isRated(source)) {
            List<JsonNode> pair = UltraFeedback.bestAndWorst(row, source.getOrDefault(RowTask.CHOSEN, ""));
            row.set(RowTask.CHOSEN, pair.get(0));
            row.set(RowTask.REJECTED, pair.get(1));
        }
    }

    /**
     * Swaps the sides of a binarized row. An SFT target that repeated the chosen side then repeats the new one, and a
     * soft label p becomes max(p, 1 - p), so that it prefers the new one.
     */
    public void flip(ObjectNode row) throws BadRow {
        double probability = ColumnPath.value(row, column(RowTask.PROBABILITY)).asDouble(1);
        if (probability < 0.5) {
            ColumnPath.replace(row, column(RowTask.PROBABILITY), row.numberNode(1 - probability));
        }
        JsonNode chosen = ColumnPath.value(row, column(RowTask.CHOSEN));
        JsonNode rejected = ColumnPath.value(row, column(RowTask.REJECTED));
        if (column(RowTask.CHOSEN).equals(source.get(RowTask.MESSAGES))
                && turns(rejected, RowTask.REJECTED).size() == 1) {
            flipFinalTurn(row, chosen, rejected);
            return;
        }
        for (String role : List.of(RowTask.MESSAGES, RowTask.COMPLETION)) {
            JsonNode target = ColumnPath.value(row, column(role));
            if (source.containsKey(role) && !RowValues.isEmpty(target) && !Stepwise.areSteps(target)) {
                ColumnPath.replace(row, column(role), retargeted(target, role, chosen, rejected));
            }
        }
        ColumnPath.replace(row, column(RowTask.CHOSEN), rejected);
        ColumnPath.replace(row, column(RowTask.REJECTED), chosen);
    }

    /** Swaps the last turn of a conversation with the rejected completion, which stays text if it can. */
    private void flipFinalTurn(ObjectNode row, JsonNode conversation, JsonNode rejected) throws BadRow {
        List<JsonNode> own = turns(conversation, RowTask.MESSAGES);
        JsonNode last = own.get(own.size() - 1);
        ArrayNode flipped =
                row.arrayNode().addAll(own.subList(0, own.size() - 1)).addAll(turns(rejected, RowTask.REJECTED));
        ColumnPath.replace(
                row, column(RowTask.MESSAGES), conversation.isTextual() ? new TextNode(flipped.toString()) : flipped);
        ColumnPath.replace(
                row,
                column(RowTask.REJECTED),
                isText(rejected) && !StructuredCompletion.hasMoreThanText(last)
                        ? last.path(RowMessages.CONTENT)
                        : row.arrayNode().add(last));
    }

    private String column(String role) {
        return roles().getOrDefault(role, role);
    }

    /** Returns an SFT target with the rejected turns in place of the chosen ones, if it ends in those. */
    private JsonNode retargeted(JsonNode target, String role, JsonNode chosen, JsonNode rejected) throws BadRow {
        if (target.equals(chosen) && RowMessages.isConversation(rejected) == RowMessages.isConversation(chosen)) {
            return rejected;
        }
        List<JsonNode> own = turns(target, role);
        List<JsonNode> before = turns(chosen, RowTask.CHOSEN);
        List<JsonNode> after = turns(rejected, RowTask.REJECTED);
        List<JsonNode> replaced = withoutPrompt(before, after);
        if (!RowMessages.endsWith(own, replaced) && !endsInText(own, replaced)) {
            return target;
        }
        if (isText(target)) {
            return new TextNode(
                    after.get(after.size() - 1).path(RowMessages.CONTENT).asText(""));
        }
        ArrayNode turns = JsonNodeFactory.instance
                .arrayNode()
                .addAll(own.subList(0, own.size() - replaced.size()))
                .addAll(withoutPrompt(after, before));
        return target.isTextual() ? new TextNode(turns.toString()) : turns;
    }

    private static List<JsonNode> withoutPrompt(List<JsonNode> side, List<JsonNode> other) {
        if (side.size() == 1 || RowMessages.is(side.get(0), RowMessages.ASSISTANT)) {
            return side;
        }
        int shared = Completions.sharedLength(side, other);
        return side.subList(shared > 0 ? shared : RowMessages.lastIndexOf(side, RowMessages.USER) + 1, side.size());
    }

    /** Compares a single turn by its text, since a copy may differ in surrounding whitespace or metadata. */
    private static boolean endsInText(List<JsonNode> messages, List<JsonNode> reply) {
        String text = RowMessages.lastText(reply);
        return reply.size() == 1
                && !text.isEmpty()
                && RowMessages.is(messages.get(messages.size() - 1), RowMessages.ASSISTANT)
                && RowMessages.lastText(messages).equals(text);
    }

    private static boolean isText(JsonNode value) {
        return value.isValueNode() && !RowMessages.isConversation(value);
    }

    private List<JsonNode> turns(JsonNode value, String role) throws BadRow {
        if (isText(value)) {
            return List.of(RowMessages.message(RowMessages.ASSISTANT, value.asText()));
        }
        return value.isObject()
                ? List.of(RowMessages.converted(value.deepCopy(), column(role)))
                : Json.elements(RowMessages.conversation(value, column(role))).toList();
    }
}
