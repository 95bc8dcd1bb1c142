package org.waggle.driver.dataset.validation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.waggle.common.data.Problem;
import org.waggle.driver.dataset.format.RowMessages;
import org.waggle.driver.dataset.image.RowImages;
import org.waggle.driver.dataset.schema.RowValues;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.text.tokenizer.ReservedExtra;

/** Adds the {@link ReservedExtra} values that depend on how the recipe uses a row. */
public record ReservedValues(RowTask settings, RequiredColumns required) {
    private static final List<String> OWN_ARGUMENTS = List.of(RowTask.MESSAGES, RowTask.CHOSEN, RowTask.REJECTED);

    /** Returns a problem with all columns of its row, as an environment or a reward receives them in training. */
    public static Problem withColumns(
            RequiredColumns required, RowTask settings, JsonNode row, ObjectNode typed, Problem problem) {
        return new ReservedValues(settings, required).added(row, typed, problem, true);
    }

    /**
     * Returns the problem with Waggle's internal entries added to its extra values, such as which part of the text is
     * trained on.
     */
    public Problem added(JsonNode row, ObjectNode typed, Problem problem, boolean hasTemplate) {
        Map<String, String> extra = new TreeMap<>(problem.extra());
        settings.orderColumn().ifPresent(column -> extra.remove(RowTask.ORDER));
        if (required.reply() && RowTask.isPlainText(settings.columns())) {
            extra.put(RowTask.COMPLETION, "");
            extra.put(ReservedExtra.TRAINED, ReservedExtra.WHOLE_TEXT);
        }
        boolean isWholeConversation = settings.columns().containsKey(RowTask.MESSAGES)
                && !settings.columns().containsKey(RowTask.COMPLETION)
                && extra.containsKey(RowTask.COMPLETION);
        if (required.reply() && !isWholeConversation && RowMessages.hasAssistantTurn(problem.chat())) {
            extra.put(ReservedExtra.TRAINED, ReservedExtra.COMPLETION_ONLY);
        }
        if (settings.hasPreferences() && (hasTemplate || !problem.chat().isEmpty())) {
            extra.put(ReservedExtra.TEMPLATE_TAIL, "true");
        }
        if (required.consumers().takeSourceColumns()) {
            ObjectNode columns = JsonNodeFactory.instance.objectNode();
            sourceColumns(RowValues.names(row)).forEach(name -> columns.set(name, row.get(name)));
            extra.put(ReservedExtra.COLUMNS, columns.toString());
        }
        if (required.consumers().takeTypedRows()) {
            extra.put(
                    ReservedExtra.ROW,
                    completed(new RowImages(row).referencedIn(typed), row).toString());
        }
        return new Problem(problem.id(), problem.prompt(), problem.chat(), problem.answer(), extra);
    }

    private ObjectNode completed(ObjectNode typed, JsonNode row) {
        Map<String, String> roles = settings.columns();
        if (!typed.has("values")) {
            ObjectNode values = typed.putObject("values");
            OWN_ARGUMENTS.stream()
                    .map(role -> roles.getOrDefault(role, RowTask.PROMPT))
                    .filter(name -> !name.equals(RowTask.PROMPT) && row.has(name))
                    .forEach(name -> values.set(name, row.get(name)));
        }
        if (typed.path("values") instanceof ObjectNode values) {
            settings.orderColumn().ifPresent(values::remove);
        }
        // A system message in some rows must not change the type of a function's arguments.
        if (roles.containsKey(RowTask.PROMPT)
                && !roles.containsKey(RowTask.CHAT)
                && !roles.containsKey(RowTask.MESSAGES)) {
            typed.put("conversational", roles.containsKey(RowTask.HISTORY));
        }
        // With a column of images, TRL gives every row's messages content parts.
        return roles.containsKey(RowTask.IMAGES) ? typed.put("multimodal", true) : typed;
    }

    /** Returns the sorted names of the dataset columns that rewards receive under their own names. */
    public List<String> sourceColumns(List<String> names) {
        return names.stream()
                .filter(name -> required.consumers().takeSourceColumns() && !name.equals(RowTask.PROMPT))
                .filter(name ->
                        OWN_ARGUMENTS.stream().map(settings.columns()::get).noneMatch(name::equals))
                .filter(name -> !settings.orderColumn().equals(Optional.of(name)) && !name.equals(RowImages.COLUMN))
                .sorted()
                .toList();
    }
}
