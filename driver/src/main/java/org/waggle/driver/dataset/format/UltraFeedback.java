package org.waggle.driver.dataset.format;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.waggle.common.storage.Json;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.schema.RowValues;
import org.waggle.driver.dataset.schema.Schema;
import org.waggle.executor.prompt.task.RowTask;

/**
 * UltraFeedback. The binarized form repeats the chosen conversation in {@code messages}, for SFT. The original has a
 * list of rated {@code completions}, of which the best and the worst make the pair, unless the rows have one. NeMo RL
 * lists {@code completions} too, each with a {@code rank} of which the lowest is best.
 */
record UltraFeedback() implements DatasetFormat {
    private static final String RESPONSE = "response";
    private static final String RANK = "rank";
    private static final List<String> SCORES = List.of("fine-grained_score", "overall_score", "score", RANK);

    @Override
    public String name() {
        return "UltraFeedback";
    }

    @Override
    public void assign(Roles roles) {
        boolean isBinarized =
                roles.schema().hasValues(RowTask.CHOSEN) && roles.schema().hasValues(RowTask.REJECTED);
        roles.free("completions")
                .filter(column -> !reply(roles.schema().sample(column).path(0)).isMissingNode())
                .filter(column -> !isBinarized)
                .ifPresent(column -> {
                    roles.columns().put(RowTask.CHOSEN, column);
                    roles.columns().put(RowTask.REJECTED, column);
                });
    }

    @Override
    public boolean matches(Roles roles) {
        return isRated(roles.columns())
                || (roles.has(RowTask.CHOSEN) && roles.free("score_chosen").isPresent());
    }

    /** Returns whether chosen and rejected map to the same column, which then holds a list of rated completions. */
    static boolean isRated(Map<String, String> columns) {
        return columns.containsKey(RowTask.CHOSEN)
                && Objects.equals(columns.get(RowTask.CHOSEN), columns.get(RowTask.REJECTED));
    }

    private static JsonNode reply(JsonNode rated) {
        return rated.has(RANK) && !rated.has(RESPONSE) ? rated.path(RowTask.COMPLETION) : rated.path(RESPONSE);
    }

    /** Returns the best and the worst completion, each as text or as messages. */
    static List<JsonNode> bestAndWorst(JsonNode row, String column) throws BadRow {
        List<JsonNode> rated = Json.elements(RowMessages.list(RowValues.present(row, column), column))
                .filter(completion -> !RowValues.isEmpty(reply(completion)))
                .toList();
        String score = SCORES.stream()
                .filter(name -> rated.stream()
                        .allMatch(completion ->
                                Schema.typed(completion.path(name)).isNumber()))
                .findFirst()
                .orElseThrow(() -> new BadRow(
                        "column '%s' has a completion without a score (one of: %s)",
                        column, String.join(", ", SCORES)));
        Comparator<JsonNode> order = Comparator.comparingDouble(completion ->
                (score.equals(RANK) ? -1 : 1) * completion.path(score).asDouble());
        if (rated.isEmpty()) {
            throw new NoPreference();
        }
        JsonNode best = Collections.max(rated, order);
        JsonNode worst = Collections.min(rated, order);
        if (order.compare(best, worst) == 0) {
            throw new NoPreference();
        }
        return List.of(reply(best), reply(worst));
    }
}
