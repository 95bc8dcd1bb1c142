package org.waggle.driver.dataset.validation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.waggle.common.data.Problem;
import org.waggle.common.recipe.Components;
import org.waggle.common.spi.Reward;
import org.waggle.common.storage.CellJson;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.schema.Quote;
import org.waggle.executor.prompt.task.Labels;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.score.OwnRowsOnly;
import org.waggle.executor.score.reward.ExactMatch;
import org.waggle.executor.score.reward.Numeric;
import org.waggle.executor.score.reward.answer.AcceptedAnswers;
import org.waggle.executor.score.reward.math.MathAnswer;

/** Rejects a ground truth if only the user can tell what the rewards should compare replies with. */
record GroundTruth(RowTask settings, Problem problem) {
    private static final Pattern CHOICE = Pattern.compile("[A-J]");
    private static final Pattern VALUE = Pattern.compile("^[A-J]$|[0-9]");

    /** Checks it for the rewards of the row's split. */
    void check(Map<String, Reward> rewards) throws BadRow {
        for (Map.Entry<String, Reward> entry : rewards.entrySet()) {
            if (!OwnRowsOnly.applies(entry.getValue(), problem)) {
                continue;
            }
            List<Reward> parts = Components.all(OwnRowsOnly.unwrapped(entry.getValue()), Reward.class);
            boolean comparesValues =
                    parts.stream().anyMatch(part -> part instanceof MathAnswer || part instanceof Numeric);
            if (comparesValues
                    || parts.stream().anyMatch(part -> part instanceof ExactMatch exact && exact.anyListed())) {
                refuseListLabel(entry.getKey());
            }
            if (settings.isDetected(RowTask.ANSWER)
                    && (comparesValues || parts.stream().anyMatch(ExactMatch.class::isInstance))) {
                refuseObject(entry.getKey());
                refuseSeveral(entry.getKey(), comparesValues ? VALUE.asPredicate() : CHOICE.asMatchPredicate());
            }
            if (settings.hasDetectedColumns() && Consumers.needsAnswer(entry.getValue())) {
                refuseNegative(entry.getKey());
            }
        }
    }

    /** Predictions of such a label are whole lists, whereas these rewards take a list for alternatives. */
    private void refuseListLabel(String reward) throws BadRow {
        if (settings.hasTypedAnswers()
                && !AcceptedAnswers.listed(problem.answer()).isEmpty()) {
            throw new MissingRole(
                    "the label '%s' is a list, and the reward %s would pay for any one of its items (to have the model"
                            + " write the list, use the reward json; if the items are alternatives, name the column"
                            + " as the answer in task.columns, and not as the label)",
                    column(), reward);
        }
    }

    private void refuseObject(String reward) throws BadRow {
        JsonNode answer = CellJson.parsed(new TextNode(problem.answer()));
        JsonNode first = answer.isArray() ? answer.path(0) : answer;
        if (first.isObject()
                && !first.isEmpty()
                && AcceptedAnswers.listed(problem.answer()).isEmpty()) {
            List<String> fields = fields(column(), answer).toList();
            throw new MissingRole(
                    "column '%s' is %s, and the reward %s would compare replies with its JSON text (choose the answer"
                            + " among %s, as with %s; to compare all fields, use the reward json)",
                    column(),
                    answer.isArray() ? "a list of objects" : "an object",
                    reward,
                    Quote.listed(fields),
                    ColumnHints.options(settings, RowTask.ANSWER, fields.get(0)));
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

    /**
     * Spellings of one value, such as 2 and 2.0, can only be alternatives. So are texts, by the custom of datasets of
     * questions, whose aliases may be different years.
     */
    private void refuseSeveral(String reward, Predicate<String> isValue) throws BadRow {
        List<String> values = AcceptedAnswers.listed(problem.answer()).stream()
                .filter(isValue)
                .toList();
        if (values.stream().skip(1).anyMatch(value -> !MathAnswer.areEqual(values.get(0), value, problem))) {
            throw new MissingRole(
                    "column '%s' lists different values, and the reward %s would accept any one of them (if that is"
                            + " right, use %s; to require all, join them with SQL, as in array_join(%s, ', '))",
                    column(), reward, ColumnHints.options(settings.columns()), column());
        }
    }

    /** A label judges the row's completion, and the answer only if no other column is that. */
    private void refuseNegative(String reward) throws BadRow {
        Map<String, String> roles = new TreeMap<>(settings.columns());
        String label = roles.remove(RowTask.LABEL);
        String judged = roles.getOrDefault(RowTask.COMPLETION, roles.getOrDefault(RowTask.MESSAGES, column()));
        if (label != null
                && !problem.answer().isBlank()
                && roles.getOrDefault(RowTask.ANSWER, judged).equals(judged)
                && Labels.isNegative(problem.extra().getOrDefault(RowTask.LABEL, ""))) {
            throw new MissingRole(
                    "column '%s' may mark this row's answer as wrong, but the reward %s would pay for it (select the"
                            + " right rows with SQL; if the column is no rating, use %s)",
                    label, reward, ColumnHints.options(roles));
        }
    }

    private String column() {
        return settings.columns().getOrDefault(RowTask.ANSWER, RowTask.ANSWER);
    }
}
