package org.waggle.driver.dataset.validation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.util.List;
import java.util.regex.Pattern;
import org.waggle.common.data.Problem;
import org.waggle.common.storage.CellJson;
import org.waggle.common.storage.Json;
import org.waggle.driver.dataset.format.RowMessages;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.schema.ColumnPath;
import org.waggle.driver.dataset.schema.RowValues;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.score.reward.answer.AcceptedAnswers;
import org.waggle.executor.text.tokenizer.ReservedExtra;

/** Rejects a list or object in a detected column, if only the user can tell which text it stands for. */
record StructuredValues(RowTask settings, JsonNode row, Problem problem) {
    private static final Pattern SPEAKER = Pattern.compile("(?i)system|user|human|assistant|gpt|bot|ai|model|tool");

    /** Checks the values that are read in the row's split. */
    void check(RequiredColumns required, boolean heldOut) throws BadRow {
        Consumers consumers = required.consumers();
        for (String role : List.of(RowTask.PROMPT, RowTask.CONTEXT, RowTask.INPUT)) {
            refuseMessages(role);
        }
        if (heldOut || !required.reply()) {
            return;
        }
        if (problem.extra().containsKey(RowTask.COMPLETION)) {
            // A list has been read as messages, and a text in their standard form may be what the model should write.
            if (value(RowTask.COMPLETION).isTextual() && !RowMessages.isConversation(value(RowTask.COMPLETION))) {
                refuseMessages(RowTask.COMPLETION);
            }
            if (!settings.hasLabels()
                    && settings.isDetected(RowTask.COMPLETION)
                    && ReservedExtra.json(problem, ReservedExtra.STEPS).size() > 1) {
                throw list(
                        RowTask.COMPLETION,
                        "alternatives or the steps of one reply",
                        "to join the items, leave out the .0");
            }
        } else if (!consumers.openEpisodes() && !settings.hasTypedAnswers() && settings.isDetected(RowTask.ANSWER)) {
            refuseMessages(RowTask.ANSWER);
            if (!AcceptedAnswers.listed(problem.answer()).isEmpty()
                    && value(RowTask.ANSWER).isArray()) {
                throw list(
                        RowTask.ANSWER,
                        "accepted answers or be the reply itself",
                        "to train on the list as JSON, leave out the completion");
            }
        }
    }

    /** Rejects a list whose items each name a speaker, in a role that is read as text. */
    private void refuseMessages(String role) throws BadRow {
        JsonNode turns = CellJson.parsed(value(role));
        if (settings.isDetected(role)
                && turns.path(0).isObject()
                && Json.elements(turns).allMatch(StructuredValues::namesSpeaker)) {
            throw new MissingRole(
                    "column '%s' is a list of messages with the keys %s, which the model would read as JSON (messages"
                            + " need the keys role and content, in a column named messages or completion; to keep the JSON,"
                            + " use %s)",
                    column(role),
                    String.join(", ", RowValues.names(turns.get(0))),
                    ColumnHints.options(settings, role, column(role)));
        }
    }

    private static boolean namesSpeaker(JsonNode turn) {
        return Json.elements(turn)
                .anyMatch(value -> SPEAKER.matcher(value.asText()).matches());
    }

    private MissingRole list(String role, String meanings, String otherwise) {
        return new MissingRole(
                "column '%s' is a list, which may hold %s (to train on its first item, use %s; %s)",
                column(role),
                meanings,
                ColumnHints.options(settings, RowTask.COMPLETION, column(role) + ".0"),
                otherwise);
    }

    private String column(String role) {
        return settings.columns().getOrDefault(role, role);
    }

    private JsonNode value(String role) throws BadRow {
        return settings.columns().containsKey(role) ? ColumnPath.value(row, column(role)) : MissingNode.getInstance();
    }
}
