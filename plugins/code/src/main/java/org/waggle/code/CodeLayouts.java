package org.waggle.code;

import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.waggle.executor.prompt.task.LayoutPlugin.Samples;
import org.waggle.executor.prompt.task.RowTask;

/**
 * Finds the prompt of published programming datasets. {@link CodeRow} finds their tests.
 *
 * @param roles role to column; mutable
 */
record CodeLayouts(Map<String, String> roles, Samples samples) {
    private static final Pattern IMPORT = Pattern.compile("\\s*+(?:$|import |from \\S++ import )");
    private static final String DECLARATIONS = "test_info.*.function_declaration";

    void assign() {
        if (roles.containsKey(RowTask.MESSAGES) || CodeRow.TEST_COLUMNS.stream().noneMatch(this::has)) {
            return;
        }
        if (isLeetCodeDataset()) {
            roles.put(CodeRow.SETUP, roles.put(RowTask.PROMPT, "query"));
            return;
        }
        if (has("description") && has("input_format") && has("output_format")) {
            roles.putIfAbsent(RowTask.PROMPT, "{description}\n\nInput\n{input_format}\n\nOutput\n{output_format}");
        }
        Stream.of("question_content", "problem_statement", "description")
                .filter(this::has)
                .forEach(column -> roles.putIfAbsent(RowTask.PROMPT, column));
        if (roles.containsKey(RowTask.PROMPT) && has(CodeRow.STARTER)) {
            roles.putIfAbsent(RowTask.INPUT, CodeRow.STARTER);
        }
        // Of a list that is stored as text, only the start is known.
        if (roles.containsKey(RowTask.PROMPT)
                && (has(DECLARATIONS) || samples.at("test_info").orElse("").contains("function_name"))) {
            roles.putIfAbsent(RowTask.INPUT, DECLARATIONS);
        }
    }

    /** Its column {@code prompt} holds imports and helpers, unless the user has replaced it. */
    private boolean isLeetCodeDataset() {
        return has("problem_description")
                && has("query")
                && samples.at(RowTask.PROMPT)
                        .filter(start -> IMPORT.matcher(start).lookingAt())
                        .isPresent();
    }

    private boolean has(String column) {
        return samples.at(column).isPresent();
    }
}
