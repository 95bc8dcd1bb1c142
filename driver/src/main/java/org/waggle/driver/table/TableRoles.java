package org.waggle.driver.table;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.resolve.NamedColumns;
import org.waggle.driver.dataset.format.InferenceRows;
import org.waggle.driver.dataset.format.TrainedRoles;
import org.waggle.driver.dataset.source.ReadingModel;
import org.waggle.driver.dataset.source.TableSchemaInference;
import org.waggle.driver.dataset.validation.RequiredColumns;
import org.waggle.executor.prompt.task.RowTask;

/**
 * Assigns roles, such as prompt or ground truth, to the columns of a table through {@link TableSchemaInference}. Used
 * for both training and inference.
 */
record TableRoles(TableColumns table) {
    /** The text that error messages use for the table in place of a file path. */
    static final String PATH = "of the table";

    /**
     * Returns the prompt column of a role mapping. For preference pairs with an implicit prompt, this is the
     * {@code chosen} column.
     */
    static Optional<String> prompt(Map<String, String> roles) {
        return Stream.of(RowTask.PROMPT, RowTask.MESSAGES, RowTask.CHOSEN)
                .flatMap(role -> Stream.ofNullable(roles.get(role)))
                .findFirst();
    }

    /**
     * Returns the roles that training would infer. Reads no rows, so it does not determine how multiple-choice options
     * are numbered.
     *
     * @param input the prompt column; empty to infer that too
     * @throws RunException if the prompt column is missing, ambiguous or of an unsupported type
     */
    SortedMap<String, String> inferred(String input) {
        return inferred(input, "", named -> TableSchemaInference.columns(table.schema(), PATH, named))
                .orElseThrow(this::noPrompt);
    }

    /**
     * As {@link #inferred(String)}, but like training reads the table's rows where types do not decide.
     *
     * @param label the column of ground truths; empty to infer it
     * @return empty if no column is recognized as the prompt
     */
    private Optional<SortedMap<String, String>> inferredFrom(Dataset<Row> rows, String input, String label) {
        return inferred(input, label, named -> TableSchemaInference.columns(rows, PATH, ReadingModel.naming(named)));
    }

    private Optional<SortedMap<String, String>> inferred(
            String input, String label, Function<NamedColumns, SortedMap<String, String>> infer) {
        NamedColumns named = new NamedColumns(
                input.isEmpty() ? "" : table.input(input).path(),
                label.isEmpty() ? "" : table.any(label).path(),
                NamedColumns.Label.TARGET);
        // The copy forgets which roles were detected, since only training questions those.
        Supplier<SortedMap<String, String>> found = () -> new TreeMap<>(infer.apply(named));
        if (!input.isEmpty()) {
            return Optional.of(found.get());
        }
        Optional<SortedMap<String, String>> roles = unnamed(found);
        roles.flatMap(TableRoles::prompt)
                .filter(column -> table.find(column).isPresent())
                .ifPresent(table::input);
        return roles;
    }

    RunException noPrompt() {
        return RunException.input(
                "Cannot infer which column is the prompt: the table has %s (name it with question=, or in Spark ML with"
                        + " inputCol)",
                String.join(", ", table.schema().fieldNames()));
    }

    /**
     * Returns the column roles for inference with a model. The roles from the model's training take precedence, where
     * the table has their columns. If the prompt column is the one used in training, no newly inferred column is added
     * to the prompt, except columns that a chat template reads.
     *
     * @param trained the columns of the model's training by role; empty if they are unknown
     */
    SortedMap<String, String> of(String input, Map<String, String> trained, boolean hasTemplate) {
        return over(inferred(orUsual(input, trained)), trained, hasTemplate);
    }

    private String orUsual(String input, Map<String, String> trained) {
        return input.isEmpty() ? prompt(trained).filter(table::has).orElse("") : input;
    }

    /**
     * As {@link #of}, for rewards. Like training, it reads the table's rows where types do not decide.
     *
     * @param label the column of ground truths; empty for that of training, or else to infer it
     * @return empty if no column is recognized as the prompt
     */
    Optional<SortedMap<String, String>> ofRewards(
            Dataset<Row> rows, String input, String label, Map<String, String> trained) {
        Map<String, String> known = new TreeMap<>(trained);
        known.entrySet().removeIf(role -> !isPrompt(role.getKey()) && !table.has(role.getValue()));
        String prompt = orUsual(input, trained);
        String answer = known.getOrDefault(RowTask.ANSWER, "");
        boolean isKnown = !answer.isEmpty() && (label.isEmpty() || table.areSame(label, answer));
        if (!isKnown && !label.isEmpty()) {
            known.entrySet()
                    .removeIf(role -> !isPrompt(role.getKey())
                            && (table.areSame(role.getValue(), label)
                                    || RowTask.ANSWER.equals(role.getKey())
                                    || TrainedRoles.isNumbering(role.getKey())));
        }
        Optional<SortedMap<String, String>> detected;
        try {
            detected = inferredFrom(rows, prompt, label);
        } catch (RunException e) {
            if (!isKnown) {
                throw e;
            }
            // The rows of a small table may not show how its answers count their choices.
            detected = Optional.of(inferred(prompt));
        }
        return detected.map(roles -> known.isEmpty() ? roles : over(roles, completed(known, roles), true));
    }

    /** Returns the trained roles with the detected ones that rewards must not lose to them. */
    private Map<String, String> completed(Map<String, String> trained, Map<String, String> detected) {
        Map<String, String> known = new TreeMap<>(trained);
        Map<String, String> numbering = new TreeMap<>(detected);
        String answer = known.getOrDefault(RowTask.ANSWER, "");
        numbering
                .entrySet()
                .removeIf(role -> !TrainedRoles.isNumbering(role.getKey()) || !table.areSame(role.getValue(), answer));
        if (!numbering.isEmpty()) {
            // These answers may count from another number than those of training.
            known.keySet().removeIf(TrainedRoles::isNumbering);
            known.putAll(numbering);
        }
        // What SFT has imitated is still the ground truth of a later reward.
        known.remove(RowTask.COMPLETION, detected.get(RowTask.ANSWER));
        Optional.ofNullable(detected.get(RowTask.IMAGES))
                .ifPresent(column -> known.putIfAbsent(RowTask.IMAGES, column));
        return known;
    }

    private SortedMap<String, String> over(
            SortedMap<String, String> roles, Map<String, String> trained, boolean hasTemplate) {
        String prompt = prompt(roles).orElseThrow();
        boolean isUsual =
                prompt(trained).filter(column -> table.areSame(column, prompt)).isPresent();
        if (isUsual) {
            roles.keySet()
                    .removeIf(role -> RowTask.isPromptPart(role)
                            && !(hasTemplate && InferenceRows.STANDARD_PARTS.containsKey(role)));
        }
        Map<String, String> known = new TreeMap<>(trained);
        known.entrySet().removeIf(role -> isPrompt(role.getKey()) || !table.has(role.getValue()));
        if (isUsual && trained.keySet().stream().noneMatch(TableRoles::isPrompt) && isPair(known)) {
            roles.keySet().removeIf(TableRoles::isPrompt);
        } else {
            // With extract, the trained prompt's column may also hold the answer or other parts.
            known.entrySet()
                    .removeIf(role -> table.areSame(role.getValue(), prompt)
                            && (!isUsual || InferenceRows.COMPLETIONS.contains(role.getKey())));
        }
        roles.entrySet()
                .removeIf(role -> !isPrompt(role.getKey())
                        && known.values().stream().anyMatch(other -> table.areSame(role.getValue(), other)));
        roles.putAll(known);
        return usable(roles, hasTemplate);
    }

    private SortedMap<String, String> usable(SortedMap<String, String> roles, boolean hasTemplate) {
        if (hasTemplate && table.has(RowTask.TOOLS) && !roles.containsValue(RowTask.TOOLS)) {
            // Types do not show that a column of text holds conversations as JSON.
            roles.putIfAbsent(RowTask.TOOLS, RowTask.TOOLS);
        }
        if (roles.keySet().stream().anyMatch(TableRoles::isPrompt)) {
            // A join may repeat columns that prompts can do without.
            roles.entrySet()
                    .removeIf(role -> !isPrompt(role.getKey())
                            && !RowTask.isPromptPart(role.getKey())
                            && table.isRepeated(role.getValue()));
        }
        if (!isPair(roles)) {
            roles.keySet().removeAll(List.of(RowTask.CHOSEN, RowTask.REJECTED));
        }
        return roles;
    }

    /** As {@link #prompt}, but empty for an implicit prompt. */
    static String ownPrompt(Map<String, String> roles) {
        return roles.getOrDefault(RowTask.PROMPT, roles.getOrDefault(RowTask.MESSAGES, ""));
    }

    /** Validates that a column has the reference answers, if a reward needs them. */
    void requireAnswer(Map<String, String> roles, RequiredColumns required) {
        Optional<String> reward = RowSearch.needingAnswer(required);
        // This refuses an answer column that has no role because its name is ambiguous.
        if (reward.isPresent()
                && !roles.containsKey(RowTask.ANSWER)
                && table.holder(RowTask.ANSWER).isEmpty()) {
            throw RunException.input(
                    "Missing value: the column answer (the reward %s needs it; the table has %s)",
                    reward.get(), String.join(", ", table.schema().fieldNames()));
        }
    }

    static boolean isPrompt(String role) {
        return role.equals(RowTask.PROMPT) || role.equals(RowTask.MESSAGES);
    }

    private static boolean isPair(Map<String, String> roles) {
        return roles.containsKey(RowTask.CHOSEN) && roles.containsKey(RowTask.REJECTED);
    }

    private static Optional<SortedMap<String, String>> unnamed(Supplier<SortedMap<String, String>> infer) {
        try {
            return Optional.of(infer.get());
        } catch (RunException e) {
            return Optional.empty();
        }
    }
}
