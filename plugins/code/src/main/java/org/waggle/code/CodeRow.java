package org.waggle.code;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.waggle.common.data.Problem;
import org.waggle.common.storage.Json;
import org.waggle.executor.task.ProblemColumns;

/** The columns of a programming problem. */
final class CodeRow {
    private final Problem problem;
    private final ProblemColumns columns;

    CodeRow(Problem problem) {
        this.problem = problem;
        this.columns = new ProblemColumns(problem);
    }

    Problem problem() {
        return problem;
    }

    /**
     * Returns the first of these columns that has text, a list or an object; JSON text is parsed. Otherwise a missing
     * node.
     */
    JsonNode first(String... names) {
        return Stream.of(names)
                .map(columns::value)
                .filter(value -> value.isTextual() ? !value.asText().isBlank() : !value.isEmpty())
                .findFirst()
                .orElse(MissingNode.getInstance());
    }

    /** Returns the reference solutions, if the row has any. */
    List<String> references() {
        // Outside MBPP, a column named code may be a program to repair.
        JsonNode value = first("test_list").isMissingNode()
                ? first("canonical_solution", "solution", "solutions")
                : first("canonical_solution", "solution", "code");
        return (value.isArray() ? Json.elements(value) : Stream.of(value))
                .filter(JsonNode::isTextual)
                .map(JsonNode::asText)
                .toList();
    }

    /** Returns a text, or a list of lines as one text. */
    static String text(JsonNode value) {
        return value.isArray()
                ? Json.elements(value).map(CodeRow::text).collect(Collectors.joining("\n"))
                : value.asText("");
    }
}
