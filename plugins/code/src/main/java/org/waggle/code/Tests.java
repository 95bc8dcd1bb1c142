package org.waggle.code;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;
import org.waggle.code.Cases.Case;
import org.waggle.code.sandbox.Request.AfterFailure;
import org.waggle.code.sandbox.Result;
import org.waggle.code.sandbox.Runner;
import org.waggle.common.failure.RunException;
import org.waggle.common.message.Term;
import org.waggle.common.storage.Json;
import org.waggle.executor.prompt.task.RowTask;

/** The tests of one problem. */
sealed interface Tests permits AssertionTests, CallTests, InputTests {
    /** Returns the program in a reply that these tests are about. */
    String program(Reply reply);

    Result run(String program, Runner runner, AfterFailure afterFailure);

    /** Returns the names that a program must define. */
    List<String> requiredNames();

    /** Tries the tests for a defect that no run of a wrong program would show. */
    default Optional<String> defect(Runner runner) {
        return Optional.empty();
    }

    /**
     * Reads a row's tests, whose shape tells their kind.
     *
     * @throws RunException if it has no column for them, or they have no known shape
     * @throws UnusableTests if they are empty or incomplete
     */
    static Tests of(CodeRow row) {
        List<JsonNode> parts = parts(row).stream().map(PackedTests::unpacked).toList();
        JsonNode first = parts.get(0);
        if (first.isTextual()
                || (first.isArray() && !first.isEmpty() && Json.elements(first).allMatch(JsonNode::isTextual))) {
            return AssertionTests.of(row, CodeRow.text(Json.tree(parts)));
        }
        List<Case> cases = Cases.of(row, parts);
        return CallTests.function(row, parts, cases)
                .<Tests>map(function -> CallTests.of(row, function, cases))
                .orElseGet(() -> InputTests.of(row, cases));
    }

    /** Without other tests, the answer is tried, since Python code can fail without an assertion. */
    private static List<JsonNode> parts(CodeRow row) {
        List<JsonNode> parts = row.tests();
        if (!parts.isEmpty()) {
            return parts;
        }
        JsonNode answer = row.first(RowTask.ANSWER);
        if (!answer.isMissingNode() && !row.hasReferenceAsAnswer()) {
            return List.of(answer);
        }
        if (row.hasTestColumn()) {
            throw new UnusableTests("they are empty");
        }
        throw RunException.input(
                "Missing value: tests%s (the reward code reads tests, test, test_list, test_cases, input_output and the columns of published datasets; give another column the role tests in task.columns)",
                Term.OF_PROBLEM.of(row.problem().id()));
    }
}
