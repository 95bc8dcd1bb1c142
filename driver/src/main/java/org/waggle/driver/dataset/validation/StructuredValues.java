package org.waggle.driver.dataset.validation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.waggle.common.data.Problem;
import org.waggle.common.recipe.Components;
import org.waggle.common.spi.Reward;
import org.waggle.common.storage.CellJson;
import org.waggle.common.storage.Json;
import org.waggle.driver.dataset.format.RowMessages;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.schema.ColumnPath;
import org.waggle.driver.dataset.schema.Quote;
import org.waggle.driver.dataset.schema.RowValues;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.score.OwnRowsOnly;
import org.waggle.executor.score.reward.ExactMatch;
import org.waggle.executor.score.reward.Numeric;
import org.waggle.executor.score.reward.answer.AcceptedAnswers;
import org.waggle.executor.score.reward.math.MathAnswer;
import org.waggle.executor.text.tokenizer.ReservedExtra;

/** Rejects a list or object in a detected column, if only the user can tell which text it stands for. */
record StructuredValues(RowTask settings, JsonNode row, Problem problem) {
    private static final Pattern SPEAKER = Pattern.compile("(?i)system|user|human|assistant|gpt|bot|ai|model|tool");

    /** Checks the values that are read in the row's split. */
    void check(RequiredColumns required, boolean heldOut) throws BadRow {
        Consumers consumers = required.consumers();
        requireOneGroundTruth((heldOut ? consumers.heldOut() : consumers.train()).rewards());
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
                    && ReservedExtra.json(problem, ReservedExtra.STEPS).size() > 1) {
                throw list(
                        RowTask.COMPLETION,
                        "alternatives or the steps of one reply",
                        "to join the items, leave out the .0");
            }
        } else if (!consumers.openEpisodes()) {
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

    /** Returns whether a reward, or a part of it, compares replies with the text of the ground truth. */
    private static boolean comparesText(Reward reward) {
        return Components.all(reward, Reward.class).stream()
                .anyMatch(part -> part instanceof ExactMatch || part instanceof MathAnswer || part instanceof Numeric);
    }

    private void requireOneGroundTruth(Map<String, Reward> rewards) throws BadRow {
        JsonNode answer = CellJson.parsed(new TextNode(problem.answer()));
        JsonNode first = answer.isArray() ? answer.path(0) : answer;
        if (!first.isObject()
                || first.isEmpty()
                || !AcceptedAnswers.listed(problem.answer()).isEmpty()) {
            return;
        }
        for (Map.Entry<String, Reward> reward : rewards.entrySet()) {
            if (OwnRowsOnly.applies(reward.getValue(), problem)
                    && comparesText(OwnRowsOnly.unwrapped(reward.getValue()))) {
                List<String> fields = fields(column(RowTask.ANSWER), answer).toList();
                throw new MissingRole(
                        "column '%s' is %s, and the reward %s would compare replies with its JSON text (choose the answer"
                                + " among %s, as with %s; to compare with the JSON, name the whole column)",
                        column(RowTask.ANSWER),
                        answer.isArray() ? "a list of objects" : "an object",
                        reward.getKey(),
                        Quote.listed(fields),
                        options(RowTask.ANSWER, fields.get(0)));
            }
        }
    }

    /** Returns the paths, at least one, of the values and plain lists within a value. */
    private static Stream<String> fields(String path, JsonNode value) {
        if (value.path(0).isObject()) {
            return fields(path + ".0", value.get(0));
        }
        return value.isObject() && !value.isEmpty()
                ? value.properties().stream().flatMap(field -> fields(path + "." + field.getKey(), field.getValue()))
                : Stream.of(path);
    }

    /** Rejects a list whose items each name a speaker, in a role that is read as text. */
    private void refuseMessages(String role) throws BadRow {
        JsonNode turns = CellJson.parsed(value(role));
        if (turns.path(0).isObject() && Json.elements(turns).allMatch(StructuredValues::namesSpeaker)) {
            throw new MissingRole(
                    "column '%s' is a list of messages with the keys %s, which the model would read as JSON (messages"
                            + " need the keys role and content, in a column named messages or completion; to keep the JSON,"
                            + " use %s)",
                    column(role), String.join(", ", RowValues.names(turns.get(0))), options(role, column(role)));
        }
    }

    private static boolean namesSpeaker(JsonNode turn) {
        return Json.elements(turn)
                .anyMatch(value -> SPEAKER.matcher(value.asText()).matches());
    }

    private MissingRole list(String role, String meanings, String otherwise) {
        return new MissingRole(
                "column '%s' is a list, which may hold %s (to train on its first item, use %s; %s)",
                column(role), meanings, options(RowTask.COMPLETION, column(role) + ".0"), otherwise);
    }

    /** Lists the other roles too, because stating one turns detection off. */
    private String options(String role, String column) {
        Map<String, String> roles = new TreeMap<>(settings.columns());
        roles.put(role, column);
        return ColumnHints.options(roles);
    }

    private String column(String role) {
        return settings.columns().getOrDefault(role, role);
    }

    private JsonNode value(String role) throws BadRow {
        return settings.columns().containsKey(role) ? ColumnPath.value(row, column(role)) : MissingNode.getInstance();
    }
}
