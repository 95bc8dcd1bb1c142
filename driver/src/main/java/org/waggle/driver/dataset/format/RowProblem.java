package org.waggle.driver.dataset.format;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.waggle.common.data.Chat;
import org.waggle.common.data.Problem;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.storage.CellJson;
import org.waggle.driver.dataset.label.LabelType;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.schema.RowValues;
import org.waggle.executor.prompt.Prefill;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.text.tokenizer.ReservedExtra;

/**
 * Converts a row to a problem. A null or missing value is absent from the problem; only the prompt is required here.
 *
 * @param settings the column of each role
 * @param hasTemplate whether text prompts go through a chat template; otherwise a system message or a transcript stays
 *     text
 * @param isSupervised whether a phase trains on the row's own completion
 * @param mayBeBlank whether an environment will write the first message, so that the prompt may be empty
 * @param prefills whether a final assistant message starts the completion, unless the row says otherwise
 */
public record RowProblem(
        RowTask settings, boolean hasTemplate, boolean isSupervised, boolean mayBeBlank, boolean prefills) {
    private static final Set<String> READ_ELSEWHERE = Set.of(
            RowTask.PROMPT, RowTask.MESSAGES, RowTask.ANSWER, RowTask.COMPLETION, RowTask.CHOSEN, RowTask.REJECTED);

    /** A reader that requires a prompt. */
    public RowProblem(RowTask settings, boolean hasTemplate, boolean isSupervised) {
        this(settings, hasTemplate, isSupervised, false);
    }

    /** A reader that takes a final assistant message as the completion. */
    public RowProblem(RowTask settings, boolean hasTemplate, boolean isSupervised, boolean mayBeBlank) {
        this(settings, hasTemplate, isSupervised, mayBeBlank, false);
    }

    /**
     * Returns a copy that treats a final assistant message as a prefill if the model's template variables request that.
     */
    public RowProblem continuing(PromptRecipe prompts) {
        boolean asked = prompts instanceof PromptRecipe.Chat chat
                && "true".equals(chat.variables().get(Prefill.KEY));
        return new RowProblem(settings, hasTemplate, isSupervised, mayBeBlank, asked);
    }

    /** Returns the problem; its id is a hash of the prompt. */
    public Problem of(JsonNode json) throws BadRow {
        RoleValues row = new RoleValues(settings, json);
        Map<String, String> extra = extra(row);
        refusePartialMasks(row);
        RowExample example = new RowExample(row);
        boolean isPrefilled = row.has(RowTask.MESSAGES) && endsInPrefill(row);
        if (isPrefilled) {
            example.readPrefilled();
        } else if (row.has(RowTask.MESSAGES)) {
            example.readConversation(isSupervised && !row.has(RowTask.ANSWER));
        } else if (row.has(RowTask.PROMPT)) {
            example.readText(hasTemplate, mayBeBlank);
            if (isSupervised && hasTools(row) && !settings.hasTypedAnswers()) {
                example.readAnswerAsCalls();
            }
        } else {
            example.readImplicit(hasTemplate);
        }
        storeCompletions(example, extra);
        AnswerChoices choices = AnswerChoices.of(row);
        String answer = answer(row, choices);
        String text = example.prompt().get(0).path(RowMessages.CONTENT).asText();
        if (!example.isConversation()
                && !hasTools(row)
                && RenderedChat.marker(text).isPresent()) {
            // Dataset.map leaves the columns that it was made from beside it.
            return ChatColumn.restored(new Problem(Fingerprint.question(text).name(), text, answer, extra));
        }
        PromptParts parts = new PromptParts(row, choices);
        ArrayNode messages = parts.around(example.prompt());
        boolean isChat = example.isConversation()
                || hasTools(row)
                || (hasTemplate && !example.isContinuation() && (messages.size() > 1 || parts.hasTemplateInputs()));
        if (!isChat) {
            String prompt = String.join("\n\n", messages.findValuesAsText(RowMessages.CONTENT));
            return ChatColumn.restored(new Problem(Fingerprint.question(prompt).name(), prompt, answer, extra));
        }
        Chat chat = parts.chat(messages, isPrefilled);
        return new Problem(
                Fingerprint.question(chat.json()).name(), RowMessages.question(messages), chat, answer, extra);
    }

    private void storeCompletions(RowExample example, Map<String, String> extra) throws BadRow {
        example.storeCompletions(extra);
        if (!isSupervised && PromptCompletion.isOnlyForSft(settings)) {
            extra.remove(RowTask.COMPLETION);
        }
    }

    /** Checks the columns that have a loss. In a prompt, masks do not matter. */
    private void refusePartialMasks(RoleValues row) throws BadRow {
        for (String role : List.of(RowTask.MESSAGES, RowTask.COMPLETION, RowTask.CHOSEN, RowTask.REJECTED)) {
            if (row.has(role) && (isSupervised || role.equals(RowTask.CHOSEN) || role.equals(RowTask.REJECTED))) {
                OpenAiChat.refusePartialMasks(row.value(role), row.column(role));
            }
        }
    }

    private static boolean hasTools(RoleValues row) throws BadRow {
        return !RowValues.isEmpty(row.value(RowTask.PROMPT_TOOLS));
    }

    /**
     * Returns whether the row ends in an assistant message that the completion continues. This is false in SFT without
     * a completion column, where that message is the completion itself.
     */
    private boolean endsInPrefill(RoleValues row) throws BadRow {
        if (!CellJson.parsed(row.value(RowTask.TEMPLATE_VARIABLES))
                        .path(Prefill.KEY)
                        .asBoolean(prefills)
                || (isSupervised && !row.has(RowTask.COMPLETION))) {
            return false;
        }
        ArrayNode messages = RowMessages.of(row.json(), row.column(RowTask.MESSAGES));
        return RowMessages.is(messages.get(messages.size() - 1), RowMessages.ASSISTANT);
    }

    static String answer(RoleValues row, AnswerChoices choices) throws BadRow {
        JsonNode value = row.value(RowTask.ANSWER);
        // SQuAD 2.0 lists no answer for a question that its passage leaves open.
        boolean isMissing = value.isMissingNode()
                || (value.isArray()
                        && value.isEmpty()
                        && row.column(RowTask.ANSWER).equals(CommonColumns.SQUAD_ANSWERS));
        String answer = isMissing ? "" : text(row, value);
        return choices.texts().isEmpty() ? answer : choices.answer(row, answer);
    }

    private static String text(RoleValues row, JsonNode answer) throws BadRow {
        JsonNode label = row.settings().extract().containsKey(RowTask.ANSWER)
                ? new TextNode(row.extracted(RowTask.ANSWER, RowValues.shown(answer)))
                : answer;
        return row.settings().hasTypedAnswers()
                        && !(label.isTextual() && label.asText().isBlank())
                ? LabelType.parse(row.settings().labelType()).text(label, row.column(RowTask.ANSWER))
                : RowValues.shown(label);
    }

    /** Returns the row's additional values for reward functions, keyed by column role. */
    static Map<String, String> extra(RoleValues row) throws BadRow {
        Map<String, String> extra = new TreeMap<>();
        for (String role : row.settings().columns().keySet()) {
            JsonNode value = row.value(role);
            if (!READ_ELSEWHERE.contains(role) && RowTask.reachesRewards(role) && !value.isMissingNode()) {
                extra.put(role, row.extracted(role, RowValues.shown(value)));
            }
        }
        Stepwise.steps(row).ifPresent(steps -> extra.put(ReservedExtra.STEPS, steps.toString()));
        return extra;
    }
}
