package org.waggle.driver.dataset.format;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.waggle.common.data.Chat;
import org.waggle.common.data.Problem;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.schema.Values;
import org.waggle.executor.task.RowTask;
import org.waggle.executor.tokenizer.ReservedExtra;

/**
 * Converts a row to a problem. A null or missing value is absent from the problem; only the prompt is required here.
 *
 * @param settings the column of each role
 * @param hasTemplate whether text prompts go through a chat template; otherwise a system message or a transcript stays
 *     text
 * @param isSupervised whether a phase trains on the row's own completion
 * @param mayBeBlank whether an environment will write the first message, so that the prompt may be empty
 */
public record RowProblem(RowTask settings, boolean hasTemplate, boolean isSupervised, boolean mayBeBlank) {
    private static final Set<String> READ_ELSEWHERE = Set.of(
            RowTask.PROMPT, RowTask.MESSAGES, RowTask.ANSWER, RowTask.COMPLETION, RowTask.CHOSEN, RowTask.REJECTED);

    /** A reader that requires a prompt. */
    public RowProblem(RowTask settings, boolean hasTemplate, boolean isSupervised) {
        this(settings, hasTemplate, isSupervised, false);
    }

    /** Returns the problem; its id is a hash of the prompt. */
    public Problem of(JsonNode json) throws BadRow {
        RoleValues row = new RoleValues(settings, json);
        Map<String, String> extra = extra(row);
        Example example = new Example(row);
        if (row.has(RowTask.MESSAGES)) {
            example.readConversation(isSupervised && !row.has(RowTask.ANSWER));
        } else if (row.has(RowTask.PROMPT)) {
            example.readText(hasTemplate, mayBeBlank);
        } else {
            example.readImplicit(hasTemplate);
        }
        example.storeCompletions(extra);
        AnswerChoices choices = AnswerChoices.of(row);
        String answer = answer(row, choices);
        PromptParts parts = new PromptParts(row, choices);
        ArrayNode messages = parts.around(example.prompt());
        boolean isChat = example.isConversation()
                || (hasTemplate && !example.isContinuation() && (messages.size() > 1 || parts.hasTemplateInputs()));
        if (!isChat) {
            String prompt = String.join("\n\n", messages.findValuesAsText(Messages.CONTENT));
            return ChatColumn.restored(new Problem(Fingerprint.question(prompt).name(), prompt, answer, extra));
        }
        Chat chat = parts.chat(messages);
        return new Problem(Fingerprint.question(chat.json()).name(), Messages.question(messages), chat, answer, extra);
    }

    private static String answer(RoleValues row, AnswerChoices choices) throws BadRow {
        JsonNode value = row.value(RowTask.ANSWER);
        String answer = value.isMissingNode() ? "" : row.extracted(RowTask.ANSWER, Values.shown(value));
        return choices.texts().isEmpty() ? answer : choices.answer(row, answer);
    }

    /** The values that rewards receive under the name of their role. */
    private Map<String, String> extra(RoleValues row) throws BadRow {
        Map<String, String> extra = new TreeMap<>();
        for (String role : settings.columns().keySet()) {
            JsonNode value = row.value(role);
            if (!READ_ELSEWHERE.contains(role) && RowTask.reachesRewards(role) && !value.isMissingNode()) {
                extra.put(role, row.extracted(role, Values.shown(value)));
            }
        }
        Stepwise.steps(row).ifPresent(steps -> extra.put(ReservedExtra.STEPS, steps.toString()));
        return extra;
    }
}
