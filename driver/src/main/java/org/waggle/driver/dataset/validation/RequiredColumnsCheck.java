package org.waggle.driver.dataset.validation;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.Serializable;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.waggle.common.data.Problem;
import org.waggle.common.spi.Reward;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.schema.ColumnPath;
import org.waggle.driver.dataset.schema.RowValues;
import org.waggle.executor.prompt.task.Labels;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.score.OwnRowsOnly;

/** Finds a row's missing columns, and rejects the row if the recipe requires one of them. */
public record RequiredColumnsCheck(RowTask settings, RequiredColumns required) implements Serializable {
    /**
     * Rejects a row that lacks a value required for its split.
     *
     * @return the names of the optional columns that it lacks
     */
    public SortedSet<String> check(JsonNode row, Problem problem, boolean heldOut) throws BadRow {
        SortedSet<String> absent = absent(row, problem);
        for (Map.Entry<String, String> need : (heldOut ? required.heldOut() : required.training()).entrySet()) {
            if (absent.contains(need.getKey())) {
                throw new BadRow("%s (the reward %s needs it)", lack(row, need.getKey()), need.getValue());
            }
        }
        if (!heldOut && required.pair()) {
            for (String name : List.of(RowTask.CHOSEN, RowTask.REJECTED)) {
                if (!problem.extra().containsKey(name)) {
                    throw new BadRow("%s", lack(row, name));
                }
            }
        }
        if (!heldOut
                && required.reply()
                && !required.consumers().openEpisodes()
                && !problem.extra().containsKey(RowTask.COMPLETION)) {
            checkAnswer(row, problem);
        }
        Consumers consumers = required.consumers();
        Map<String, Reward> rewards = (heldOut ? consumers.heldOut() : consumers.train()).rewards();
        new GroundTruth(settings, problem).check(rewards);
        if (settings.hasDetectedColumns()) {
            new StructuredValues(settings, row, problem).check(required, heldOut);
        }
        if (!heldOut && required.label()) {
            checkLabel(row, problem, RowTask.LABEL, Labels::parse);
        }
        if (settings.hasPreferences()) {
            checkStrength(row, problem);
        }
        checkRewards(row, problem, rewards);
        if (!heldOut) {
            consumers.phases().forEach(phase -> phase.validate(settings, problem));
        }
        return absent;
    }

    private void checkStrength(JsonNode row, Problem problem) throws BadRow {
        if (problem.extra().containsKey(RowTask.PROBABILITY)) {
            checkLabel(row, problem, RowTask.PROBABILITY, Labels::parse);
        }
        if (problem.extra().containsKey(RowTask.MARGIN)) {
            checkLabel(row, problem, RowTask.MARGIN, Labels::margin);
        }
    }

    private void checkLabel(JsonNode row, Problem problem, String role, Consumer<String> parser) throws BadRow {
        String label = problem.extra().get(role);
        if (label == null) {
            throw new BadRow("%s", lack(row, role));
        }
        try {
            parser.accept(label);
        } catch (IllegalArgumentException e) {
            throw new BadRow(
                    "column '%s': %s", settings.columns().getOrDefault(role, role), String.valueOf(e.getMessage()));
        }
    }

    private void checkRewards(JsonNode row, Problem problem, Map<String, Reward> rewards) throws BadRow {
        for (Map.Entry<String, Reward> reward : rewards.entrySet()) {
            if (problem.answer().isBlank() && Consumers.needsAnswer(reward.getValue())) {
                throw settings.columns().containsKey(RowTask.ANSWER)
                        ? new BadRow("%s (the reward %s needs it)", lack(row, RowTask.ANSWER), reward.getKey())
                        : noAnswerColumn(RowValues.names(row), reward.getKey());
            }
            reward.getValue().validate(problem);
        }
        Optional<String> objection = OwnRowsOnly.objection(rewards, problem);
        if (objection.isPresent()) {
            throw new BadRow("%s", objection.get());
        }
    }

    private MissingRole noAnswerColumn(List<String> names, String reward) {
        String candidate = ColumnHints.answerCandidate(settings, names).orElse("COLUMN");
        return new MissingRole(
                "task.columns names no answer among %s (the reward %s needs it; %s)",
                ColumnPath.listed(names), reward, ColumnHints.asAnswer(settings, candidate));
    }

    /**
     * Checks that a row without a completion can use its answer as the SFT target, which requires that no completion
     * column is set.
     */
    private void checkAnswer(JsonNode row, Problem problem) throws BadRow {
        if (settings.columns().containsKey(RowTask.COMPLETION)) {
            String lack = lack(row, RowTask.COMPLETION);
            boolean isText = ColumnPath.value(row, settings.columns().get(RowTask.COMPLETION))
                    .isTextual();
            throw isText ? new EmptyCompletion(lack) : new BadRow("%s", lack);
        }
        if (problem.answer().isBlank()) {
            throw new BadRow(
                    "%s",
                    settings.columns().containsKey(RowTask.MESSAGES)
                            ? "the conversation doesn't end with an assistant message that has text"
                            : lack(row, RowTask.ANSWER));
        }
    }

    private String lack(JsonNode row, String name) throws BadRow {
        String column = settings.columns().getOrDefault(name, name);
        try {
            RowValues.present(row, column);
        } catch (BadRow e) {
            return e.reason();
        }
        return "column '%s' is empty".formatted(column);
    }

    /** Names of the columns that the row has no value in. */
    SortedSet<String> absent(JsonNode row, Problem problem) throws BadRow {
        SortedSet<String> absent = new TreeSet<>();
        for (Map.Entry<String, String> column : settings.columns().entrySet()) {
            boolean isThere = switch (column.getKey()) {
                case RowTask.PROMPT, RowTask.MESSAGES, RowTask.TOOLS, RowTask.CHAT -> true;
                case RowTask.ORDER -> RowValues.optional(row, column.getValue()).isPresent();
                case RowTask.ANSWER ->
                    !problem.answer().isEmpty()
                            || RowValues.optional(row, column.getValue()).isPresent();
                default ->
                    RowTask.reachesRewards(column.getKey())
                            ? problem.extra().containsKey(column.getKey())
                            : RowValues.optional(row, column.getValue()).isPresent();
            };
            if (!isThere) {
                absent.add(column.getKey());
            }
        }
        return absent;
    }
}
