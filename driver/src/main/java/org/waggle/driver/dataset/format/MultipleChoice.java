package org.waggle.driver.dataset.format;

import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.waggle.common.failure.RunException;
import org.waggle.driver.dataset.schema.Schema;
import org.waggle.executor.prompt.task.RowTask;

/** Multiple-choice questions: the choices are in one column (MMLU, ARC, HellaSwag) or in one column each. */
record MultipleChoice() implements DatasetFormat {
    /**
     * Matches the name of a column that holds one choice, such as {@code option_a}, and captures the choice's label.
     */
    private static final Pattern CHOICE_COLUMN =
            Pattern.compile("(?i)(?:(?:option|choice|answer|ending|sol|op)[ _-]?|(?=[a-j]))([a-j0-9])");

    private static final Pattern DISTRACTOR = Pattern.compile("(?i)(?:distractor|incorrect[ _]answer)[ _]?([0-9])");

    @Override
    public String name() {
        return "multiple choice";
    }

    @Override
    public void assign(Roles roles) {
        Optional<String> answer = Stream.of(
                        "answerKey",
                        "answer_idx",
                        "answer_index",
                        "answer",
                        "correct_answer",
                        "correct answer",
                        "correct_option",
                        "correct",
                        "cop",
                        "gold",
                        "label",
                        "mc1_targets.labels")
                .flatMap(name -> roles.schema().find(name).or(() -> roles.free(name)).stream())
                .findFirst()
                .or(() -> Optional.ofNullable(roles.columns().get(RowTask.ANSWER)));
        Map<String, String> choices = roles.free(
                        "choices", "options", "endings", "answer_choices", "mc1_targets.choices", "question.choices")
                .filter(column -> roles.schema().hasValues(column))
                .map(column -> Map.of(RowTask.CHOICES, column))
                .orElseGet(() -> choiceColumns(roles.schema(), answer));
        if (choices.isEmpty() || roles.has(RowTask.MESSAGES)) {
            return;
        }

        roles.free("question.stem").ifPresent(column -> roles.columns().put(RowTask.PROMPT, column));
        roles.assign(RowTask.PROMPT, "question_stem", "ctx", "goal", "sentence", "startphrase");
        if (roles.has(RowTask.PROMPT)) {
            roles.columns().putAll(choices);
            answer.ifPresent(column -> roles.columns().put(RowTask.ANSWER, column));
            answer.ifPresent(column -> assignNumbering(roles, choices, column));
        }
    }

    /**
     * Infers whether answers number the choices from 0 or from 1, or are their texts. A single row cannot show this, so
     * the range of the whole answer column decides.
     */
    private static void assignNumbering(Roles roles, Map<String, String> choices, String answer) {
        String list = choices.get(RowTask.CHOICES);
        int count = list == null ? choices.size() : roles.schema().longestList(list);
        for (int first = 0; first <= 1; first++) {
            if (count > 1 && roles.schema().spans(answer, first, first + count - 1)) {
                roles.columns().put(AnswerChoices.NUMBERED_FROM + first, answer);
            }
        }
        if (count > 1 && !choices.containsValue(answer) && roles.schema().exceedsLabels(answer, count)) {
            roles.columns().put(AnswerChoices.BY_TEXT, answer);
        }
        // Otherwise a class label counts from 0, and columns such as option1 from 1.
        boolean hasConvention = answer.equalsIgnoreCase(RowTask.LABEL)
                || choices.values().stream().anyMatch(column -> column.endsWith("1"));
        if (count > 2 && !hasConvention && roles.schema().spans(answer, 1, count - 1)) {
            throw RunException.input(
                    "Cannot infer whether column '%1$s' counts its %2$d choices from 0 or from 1: it has neither 0 nor %2$d (set task.columns, with the role %3$s0 or %3$s1 for that column)",
                    answer, count, AnswerChoices.NUMBERED_FROM);
        }
    }

    /**
     * Returns the top-level columns whose values show whether answers count from 0 or 1; none unless the data are
     * multiple-choice.
     */
    static Stream<String> numberingColumns(Roles roles) {
        return new MultipleChoice().matches(roles) && roles.has(RowTask.ANSWER)
                ? Stream.of(RowTask.ANSWER, RowTask.CHOICES)
                        .flatMap(role -> Stream.ofNullable(roles.columns().get(role)))
                        .filter(roles.schema().names()::contains)
                : Stream.empty();
    }

    private static Map<String, String> choiceColumns(Schema schema, Optional<String> answer) {
        SortedMap<String, String> distractors = labelled(schema, DISTRACTOR);
        if (!distractors.isEmpty() && answer.isPresent()) {
            distractors.put(RowTask.CHOICE + "correct", answer.get());
            return distractors;
        }
        SortedMap<String, String> choices = labelled(schema, CHOICE_COLUMN);
        // Columns a, b and c beside a numeric answer are more likely the operands of a calculation.
        boolean areOperands =
                choices.values().stream().anyMatch(name -> name.strip().length() == 1)
                        && (choices.size() < 3
                                || (answer.stream().allMatch(schema::isScalar)
                                        && choices.values().stream().allMatch(schema::isScalar)));
        // Two answers without a right one are more likely a pair to be judged.
        int fewest = answer.isPresent() ? 2 : 3;
        return choices.size() < fewest || areOperands ? Map.of() : choices;
    }

    private static SortedMap<String, String> labelled(Schema schema, Pattern pattern) {
        SortedMap<String, String> columns = new TreeMap<>();
        for (String name : schema.names()) {
            Matcher label = pattern.matcher(name.strip());
            if (label.matches()) {
                columns.put(RowTask.CHOICE + label.group(1).toLowerCase(Locale.ROOT), name);
            }
        }
        return columns;
    }

    @Override
    public boolean matches(Roles roles) {
        return DatasetFormats.hasChoices(roles.columns());
    }
}
