package org.waggle.driver.dataset.format;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.Serializable;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.waggle.common.data.Problem;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.schema.Values;
import org.waggle.executor.task.HeldOut;
import org.waggle.executor.task.RowTask;
import org.waggle.executor.task.Table;
import org.waggle.executor.task.Unfit;

/**
 * Builds the prompt of a row that is completed or scored outside a run, by the same rules as training.
 *
 * @param prompt column with a text or a conversation; a final assistant turn is not part of the prompt
 * @param parts the columns of further roles, such as the system message
 * @param hasTemplate whether text prompts go through a chat template
 */
public record InferenceRows(String prompt, Map<String, String> parts, boolean hasTemplate) implements Serializable {
    /** The parts that are read from a column of their own name, whatever a model was trained on. */
    public static final Map<String, String> STANDARD_PARTS = Map.of(
            RowTask.SYSTEM,
            RowTask.SYSTEM,
            RowTask.TOOLS,
            RowTask.TOOLS,
            RowTask.TEMPLATE_VARIABLES,
            RowTask.TEMPLATE_VARIABLES);

    /** Whether a value is a list of messages, in OpenAI's or ShareGPT's form, also as JSON text. */
    public static boolean isConversation(JsonNode value) {
        return Messages.isConversation(value);
    }

    /** Returns those of a task's columns that add to its prompts, by role. */
    public static Map<String, String> promptParts(Map<String, String> columns) {
        Map<String, String> parts = new TreeMap<>(columns);
        parts.keySet().removeIf(role -> !RowTask.isPromptPart(role));
        // An answer that is one of the choices decides their order.
        Optional.ofNullable(columns.get(RowTask.ANSWER))
                .filter(parts::containsValue)
                .ifPresent(column -> parts.put(RowTask.ANSWER, column));
        return parts;
    }

    /** Returns the same reader with a column of assistant messages, which become the problem's completion. */
    public InferenceRows withCompletion(String column) {
        Map<String, String> more = new TreeMap<>(parts);
        more.put(RowTask.COMPLETION, column);
        return new InferenceRows(prompt, more, hasTemplate);
    }

    /**
     * Returns the problem of a row.
     *
     * @throws BadRow if the prompt is missing or malformed
     */
    public Problem problem(JsonNode row) throws BadRow {
        JsonNode value = Values.present(row, prompt);
        if (!isChat(value) && parts.isEmpty() && value.isTextual()) {
            // Unlike training, inference accepts a blank prompt.
            return new Problem(value.textValue(), value.textValue(), "", Map.of());
        }
        return new RowProblem(settings(row), hasTemplate, false, true).of(row);
    }

    /** Returns the task that would read a row in the same way. */
    public RowTask settings(JsonNode row) throws BadRow {
        boolean isChat = isChat(Values.present(row, prompt));
        Map<String, String> columns = new TreeMap<>(parts);
        columns.keySet().removeIf(role -> isChat ? RowTask.extendsText(role) : role.equals(RowTask.TOOLS));
        columns.put(isChat ? RowTask.MESSAGES : RowTask.PROMPT, prompt);
        return new Table(
                "rows", "", columns, Map.of(), new HeldOut.Share(0), Integer.MAX_VALUE, Unfit.REFUSE, Unfit.REFUSE);
    }

    private static boolean isChat(JsonNode value) {
        return value.isArray() || isConversation(value);
    }
}
