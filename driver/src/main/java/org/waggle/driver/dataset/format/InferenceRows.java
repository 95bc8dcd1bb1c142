package org.waggle.driver.dataset.format;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.io.Serializable;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.waggle.common.data.Problem;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.schema.ColumnPath;
import org.waggle.driver.dataset.schema.RowValues;
import org.waggle.driver.dataset.schema.Schema;
import org.waggle.executor.prompt.task.BadRowAction;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.prompt.task.Table;
import org.waggle.executor.text.tokenizer.ReservedExtra;

/**
 * Reads a row that is completed or scored outside a run, with the {@link RowProblem} that training uses.
 *
 * @param prompt column with a text or a conversation, whose final assistant turn is not part of the prompt; empty for
 *     pairs with an implicit prompt
 * @param parts the columns of all other roles, such as the system message
 * @param extract the expressions of training, by role. A value that does not match is taken to be extracted already
 * @param hasTemplate whether text prompts go through a chat template
 * @param prefills the model's prompt settings, whose variables may ask to continue a final assistant turn
 */
public record InferenceRows(
        String prompt,
        Map<String, String> parts,
        Map<String, String> extract,
        boolean hasTemplate,
        PromptRecipe prefills)
        implements Serializable {
    /**
     * The default column name of each column role that a chat template always reads, whatever dataset the model was
     * trained on.
     */
    public static final Map<String, String> STANDARD_PARTS = Map.of(
            RowTask.SYSTEM,
            RowTask.SYSTEM,
            RowTask.TOOLS,
            RowTask.TOOLS,
            RowTask.TEMPLATE_VARIABLES,
            RowTask.TEMPLATE_VARIABLES);

    /**
     * The column roles that hold completions. These columns affect the prompt, because a completion may repeat the
     * prompt and include earlier turns.
     */
    public static final Set<String> COMPLETIONS = Set.of(RowTask.COMPLETION, RowTask.CHOSEN, RowTask.REJECTED);

    private static final String NO_TEXT = "no text";

    /** A reader of whole values. */
    public InferenceRows(String prompt, Map<String, String> parts, boolean hasTemplate, PromptRecipe prefills) {
        this(prompt, parts, Map.of(), hasTemplate, prefills);
    }

    /** A completion to score, and the problem that it answers. */
    public record Reply(Problem problem, String text) {}

    /**
     * Returns {@link #STANDARD_PARTS} with the columns that training would take from a row, such as
     * {@code system_prompt}.
     */
    public static Map<String, String> standardParts(JsonNode row) {
        Roles roles = new Roles(new Schema().add(row), new TreeMap<>());
        CommonColumns.assign(roles);
        Map<String, String> parts = new TreeMap<>(STANDARD_PARTS);
        parts.replaceAll((role, standard) -> roles.has(role) ? roles.column(role) : standard);
        return parts;
    }

    /** Filters a task's role-to-column map to the entries that its prompts depend on. */
    public static Map<String, String> promptInputs(Map<String, String> columns) {
        Map<String, String> parts = new TreeMap<>(columns);
        parts.keySet().removeIf(role -> !RowTask.isPromptPart(role));
        // An answer that is one of the choices decides their order.
        Optional.ofNullable(columns.get(RowTask.ANSWER))
                .filter(parts::containsValue)
                .ifPresent(column -> parts.put(RowTask.ANSWER, column));
        COMPLETIONS.stream().filter(columns::containsKey).forEach(role -> parts.put(role, columns.get(role)));
        return parts;
    }

    /**
     * Returns the problem of a row. Unlike in training, the row's completions may be missing or malformed.
     *
     * @throws BadRow if the prompt is missing or malformed
     */
    public Problem problem(JsonNode row) throws BadRow {
        Problem problem;
        try {
            problem = read(row);
        } catch (BadRow e) {
            if (prompt.isEmpty()) {
                throw e;
            }
            problem = with(without(COMPLETIONS)).read(row);
        }
        Map<String, String> extra = new TreeMap<>(problem.extra());
        List.of(ReservedExtra.REPLY, ReservedExtra.CHOSEN, ReservedExtra.REJECTED)
                .forEach(extra::remove);
        return new Problem(problem.id(), problem.prompt(), problem.chat(), problem.answer(), extra);
    }

    /**
     * Returns the completion in a column. A column that has a role is read as in training. For the prompt column, the
     * completion is the final assistant turn.
     *
     * @throws BadRow if the prompt or the completion is missing or malformed
     */
    public Reply reply(JsonNode row, String column) throws BadRow {
        JsonNode value = RowValues.optional(row, column).orElseThrow(() -> new BadRow(NO_TEXT));
        Optional<Reply> trained = trainedReply(row, column);
        if (trained.isPresent()) {
            return trained.get();
        }
        if (!value.isContainerNode()) {
            return new Reply(with(promptInputs(parts)).problem(row), RowValues.shown(value));
        }
        Map<String, String> roles = promptInputs(prompt.isEmpty() ? parts : without(COMPLETIONS));
        if (!column.equals(prompt)) {
            roles.put(RowTask.COMPLETION, column);
        }
        return reply(with(roles).read(row), RowTask.COMPLETION)
                .orElseThrow(() -> new BadRow("column '%s' does not end with an assistant message", column));
    }

    /**
     * Returns a column's completion as training reads it; empty if the column has no role, or training would reject the
     * row.
     */
    private Optional<Reply> trainedReply(JsonNode row, String column) {
        Optional<String> role = List.of(RowTask.COMPLETION, RowTask.CHOSEN, RowTask.REJECTED, RowTask.ANSWER).stream()
                .filter(each -> column.equals(parts.get(each)))
                .findFirst();
        try {
            if (role.isPresent()) {
                return reply(read(row), role.get());
            }
            return column.equals(prompt)
                    ? reply(with(promptInputs(without(COMPLETIONS))).read(row, true), RowTask.COMPLETION)
                    : Optional.empty();
        } catch (BadRow | RunException e) {
            return Optional.empty();
        }
    }

    private Optional<Reply> reply(Problem problem, String role) {
        if (role.equals(RowTask.ANSWER)) {
            // Only multiple choice changes an answer, to its letter.
            return Optional.of(problem.answer())
                    .filter(answer -> !answer.isEmpty() && DatasetFormats.hasChoices(parts))
                    .map(answer -> new Reply(problem, answer));
        }
        Problem side = role.equals(RowTask.COMPLETION)
                ? problem
                : ReservedExtra.side(
                        problem, role.equals(RowTask.CHOSEN) ? ReservedExtra.CHOSEN : ReservedExtra.REJECTED);
        return Optional.ofNullable(problem.extra().get(role)).map(text -> new Reply(side, text));
    }

    private Problem read(JsonNode row) throws BadRow {
        return read(row, false);
    }

    private Problem read(JsonNode row, boolean isSupervised) throws BadRow {
        JsonNode value = value(row);
        Problem problem = new RowProblem(settings(row), hasTemplate, isSupervised, true)
                .continuing(prefills)
                .of(row);
        // Unlike training, inference continues a prompt of white space.
        return problem.prompt().isEmpty() && problem.chat().isEmpty() && value.isTextual()
                ? new Problem(problem.id(), value.textValue(), problem.answer(), problem.extra())
                : problem;
    }

    /** Returns the task settings with which training would read the row as this reader does. */
    public RowTask settings(JsonNode row) throws BadRow {
        Map<String, String> matching = new TreeMap<>(extract);
        matching.keySet().removeIf(role -> !matches(row, role));
        return settings(row, matching);
    }

    /** Returns whether a row has a value for a role, and that matches the role's expression. */
    public boolean matches(JsonNode row, String role) {
        try {
            RoleValues values = new RoleValues(settings(row, extract), row);
            values.text(role);
            return !RowValues.isEmpty(values.value(role));
        } catch (BadRow e) {
            return false;
        }
    }

    /** Returns whether {@link #requireMatches} rejects a row that has its prompt. */
    public boolean isUnmatched(JsonNode row) {
        boolean hasPrompt = false;
        try {
            hasPrompt = !value(row).isNull();
            requireMatches(row);
            return false;
        } catch (BadRow e) {
            return hasPrompt;
        }
    }

    /** Rejects a row with a value that does not match its expression, as training does. */
    public void requireMatches(JsonNode row) throws BadRow {
        for (String role : extract.keySet()) {
            new RoleValues(settings(row, extract), row).text(role);
        }
    }

    private RowTask settings(JsonNode row, Map<String, String> expressions) throws BadRow {
        boolean isText = !prompt.isEmpty() && !value(row).isArray() && !RowMessages.isConversation(value(row));
        Map<String, String> columns = new TreeMap<>(parts);
        if (isText
                && parts.containsKey(RowTask.TOOLS)
                && CommonColumns.listsObjects(ColumnPath.value(row, parts.get(RowTask.TOOLS)))) {
            columns.putIfAbsent(RowTask.PROMPT_TOOLS, parts.get(RowTask.TOOLS));
        }
        columns.keySet().removeIf(role -> isText ? role.equals(RowTask.TOOLS) : RowTask.extendsText(role));
        if (!prompt.isEmpty()) {
            columns.put(isText ? RowTask.PROMPT : RowTask.MESSAGES, prompt);
        }
        Map<String, String> applied = new TreeMap<>(expressions);
        applied.keySet().retainAll(columns.keySet());
        return Table.ofRows(columns, applied, Integer.MAX_VALUE, BadRowAction.REFUSE);
    }

    private JsonNode value(JsonNode row) throws BadRow {
        return prompt.isEmpty()
                ? MissingNode.getInstance()
                : RowValues.optional(row, prompt).orElseThrow(() -> new BadRow(NO_TEXT));
    }

    private InferenceRows with(Map<String, String> others) {
        Map<String, String> kept = new TreeMap<>(extract);
        kept.keySet().removeIf(role -> !Objects.equals(parts.get(role), others.get(role)));
        return new InferenceRows(prompt, others, kept, hasTemplate, prefills);
    }

    private Map<String, String> without(Set<String> roles) {
        Map<String, String> rest = new TreeMap<>(parts);
        rest.keySet().removeAll(roles);
        return rest;
    }
}
