package org.waggle.code;

import com.fasterxml.jackson.databind.JsonNode;
import org.waggle.code.sandbox.Request.AfterFailure;
import org.waggle.code.sandbox.Result;
import org.waggle.code.sandbox.Runner;
import org.waggle.common.failure.RunException;
import org.waggle.common.message.Term;
import org.waggle.common.storage.Json;

/** The tests of one problem. */
sealed interface Tests permits AssertionTests, InputTests {
    /** Returns the program in a reply that these tests are about. */
    String program(Reply reply);

    Result run(String program, Runner runner, AfterFailure afterFailure);

    /**
     * Reads a row's tests, whose shape tells their kind.
     *
     * @throws RunException if it has none, or none of a known shape
     */
    static Tests of(CodeRow row) {
        JsonNode tests = row.first("tests", "test", "test_list", "test_cases", "input_output", "answer");
        if (tests.isMissingNode()) {
            throw RunException.input(
                    "Missing value: tests%s (the reward code reads tests, test, test_list, test_cases or input_output; give another column the role tests in task.columns)",
                    Term.OF_PROBLEM.of(row.problem().id()));
        }
        return tests.isTextual() || (tests.isArray() && Json.elements(tests).allMatch(JsonNode::isTextual))
                ? AssertionTests.of(row, CodeRow.text(tests))
                : InputTests.of(row.problem(), tests);
    }
}
