package org.waggle.executor.model.export;

import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.waggle.executor.prompt.task.RowTask;

/**
 * How training built a user's message from a row.
 *
 * @param columns the name or the template of each role
 */
record UserMessage(Map<String, String> columns) {
    /** Returns whether the message is more than the text of one column. */
    boolean isBuilt() {
        return columns.containsKey(RowTask.PROMPT)
                && (isTemplate(columns.get(RowTask.PROMPT))
                        || columns.containsKey(RowTask.CONTEXT)
                        || columns.containsKey(RowTask.INPUT)
                        || hasChoices());
    }

    /** Returns the message with the columns' names in braces. */
    String pattern() {
        if (!columns.containsKey(RowTask.PROMPT)) {
            return "{text}";
        }
        return Stream.of(RowTask.CONTEXT, RowTask.PROMPT, RowTask.INPUT)
                        .filter(columns::containsKey)
                        .map(this::pattern)
                        .collect(Collectors.joining("\n\n"))
                + (hasChoices() ? "\n\nA. {first choice}\nB. {second choice}\n\n" + RowTask.CHOICE_INSTRUCTION : "");
    }

    /** Returns the text of one role with the columns' names in braces. */
    String pattern(String role) {
        String column = columns.getOrDefault(role, role);
        return isTemplate(column) ? column.replace("{{", "{").replace("}}", "}") : "{" + column + "}";
    }

    private boolean hasChoices() {
        return columns.keySet().stream()
                .anyMatch(role -> role.equals(RowTask.CHOICES) || role.startsWith(RowTask.CHOICE));
    }

    private static boolean isTemplate(String column) {
        return column.contains("{");
    }
}
