package org.waggle.executor.prompt.task;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.waggle.common.failure.Check;
import org.waggle.common.recipe.AutoMap;

/** Completes and checks the roles of the columns of a {@link RowTask}. */
final class ColumnRoles {
    private ColumnRoles() {}

    /** Checks that the settings common to all row tasks are consistent. */
    static void check(Map<String, String> columns, Map<String, String> extract, int maxTokens) {
        Check.that(
                columns.containsKey(RowTask.PROMPT) != columns.containsKey(RowTask.MESSAGES)
                        || hasImplicitPrompt(columns),
                "columns",
                columns.keySet(),
                "must have one of prompt and messages");
        Check.that(
                !columns.containsKey(RowTask.TOOLS)
                        || columns.containsKey(RowTask.MESSAGES)
                        || columns.containsKey(RowTask.CHOSEN),
                "columns",
                columns.keySet(),
                "tools requires messages; beside prompt, use prompt_tools");
        Check.that(
                columns.containsKey(RowTask.PROMPT) || columns.keySet().stream().noneMatch(RowTask::extendsText),
                "columns",
                columns.keySet(),
                "prompt_context, prompt_input, prompt_choices and prompt_tools require prompt");
        Check.that(
                columns.containsKey(RowTask.CHOSEN) == columns.containsKey(RowTask.REJECTED),
                "columns",
                columns.keySet(),
                "chosen and rejected must be set together");
        for (Map.Entry<String, String> entry : extract.entrySet()) {
            checkExtract(columns, entry.getKey(), entry.getValue());
        }
        Check.that(maxTokens >= 0, "max-tokens", maxTokens, "must be >= 1, or 0 for no limit");
    }

    /**
     * Returns the mapping from role to column, sorted by role. A column of plain documents is also mapped to the prompt
     * role, which phases other than SFT read.
     */
    static Map<String, String> completed(Map<String, String> columns) {
        Map<String, String> all = AutoMap.copyOf(columns);
        String text = all.getOrDefault(RowTask.INPUT_IDS, all.get(RowTask.TEXT));
        if (text != null
                && Stream.of(RowTask.PROMPT, RowTask.MESSAGES, RowTask.CHOSEN, RowTask.COMPLETION, RowTask.ANSWER)
                        .noneMatch(all::containsKey)) {
            all.put(RowTask.TEXT, text);
            all.put(RowTask.PROMPT, text);
            all.remove(RowTask.TEXT, RowTask.TEXT);
        }
        return all instanceof AutoMap ? all : Collections.unmodifiableMap(all);
    }

    private static void checkExtract(Map<String, String> columns, String name, String pattern) {
        Check.that(
                columns.containsKey(name)
                        && !Set.of(RowTask.MESSAGES, RowTask.TOOLS, RowTask.IMAGES)
                                .contains(name),
                "extract." + name,
                pattern,
                "must be keyed by a text column in columns");
        try {
            Pattern.compile(pattern);
        } catch (PatternSyntaxException e) {
            Check.that(false, "extract." + name, pattern, "must be an RE2 regular expression: " + e.getDescription());
        }
    }

    static boolean hasImplicitPrompt(Map<String, String> columns) {
        return !columns.containsKey(RowTask.PROMPT)
                && !columns.containsKey(RowTask.MESSAGES)
                && columns.containsKey(RowTask.CHOSEN)
                && columns.containsKey(RowTask.REJECTED);
    }
}
