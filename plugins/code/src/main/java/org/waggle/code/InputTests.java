package org.waggle.code;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.waggle.code.sandbox.Request;
import org.waggle.code.sandbox.Request.AfterFailure;
import org.waggle.code.sandbox.Result;
import org.waggle.code.sandbox.Runner;
import org.waggle.common.data.Problem;
import org.waggle.common.failure.RunException;
import org.waggle.common.message.Term;
import org.waggle.common.storage.Json;

/** Standard inputs, each with the output that the program must print. Each runs in a new process. */
record InputTests(List<String> inputs, List<String> outputs) implements Tests {
    private static final Pattern READING = Pattern.compile("\\b(?:input\\(|stdin\\b|open\\(0)");
    private static final Pattern WRITING = Pattern.compile("\\b(?:print|write)");

    /** Reads a list of objects with an input and an output, or an object with a list of each. */
    static InputTests of(Problem problem, JsonNode tests) {
        if (callsFunction(tests) || Json.elements(tests).anyMatch(InputTests::callsFunction)) {
            throw RunException.input(
                    "Invalid tests%s: their inputs are a function's arguments (write such calls as assertions)",
                    Term.OF_PROBLEM.of(problem.id()));
        }
        List<JsonNode> inputs = values(tests, "input");
        List<JsonNode> outputs = values(tests, "output");
        if (inputs.isEmpty()
                || inputs.size() != outputs.size()
                || Stream.concat(inputs.stream(), outputs.stream())
                        .anyMatch(value -> value.isMissingNode() || value.isNull() || value.isObject())) {
            throw RunException.input(
                    "Invalid tests%s (must be Python code, a list of assertions, a list of {input, output}, or {inputs, outputs} with equally many of each, at least one)",
                    Term.OF_PROBLEM.of(problem.id()));
        }
        return new InputTests(
                inputs.stream().map(CodeRow::text).toList(),
                outputs.stream().map(CodeRow::text).toList());
    }

    private static boolean callsFunction(JsonNode test) {
        return !test.path("fn_name").asText("").isEmpty()
                || Stream.of("type", "testtype")
                        .anyMatch(key -> test.path(key).asText().startsWith("function"));
    }

    private static List<JsonNode> values(JsonNode tests, String name) {
        return tests.isArray()
                ? Json.elements(tests).map(test -> test.path(name)).toList()
                : Json.elements(tests.path(tests.has(name) ? name : name + "s")).toList();
    }

    @Override
    public String program(Reply reply) {
        return reply.withImports(reply.lastBlock(READING.asPredicate().and(WRITING.asPredicate()))
                .orElseGet(reply::firstBlock));
    }

    /** The tests that follow an exceeded limit count as failed, since each might take as long. */
    @Override
    public Result run(String program, Runner runner, AfterFailure afterFailure) {
        int passed = 0;
        String failure = "";
        for (int index = 0; index < inputs.size(); index++) {
            Result result =
                    runner.run(Request.onInput(program, inputs.get(index).replace("\r\n", "\n"), outputs.get(index)));
            if (!result.fault().isEmpty()) {
                return result;
            }
            passed += result.passed();
            if (failure.isEmpty() && !result.hasPassed()) {
                failure = "%s in test %d".formatted(result.failure(), index + 1);
            }
            if (result.exceedsLimit() || (!failure.isEmpty() && afterFailure == AfterFailure.STOP)) {
                break;
            }
        }
        return Result.of(passed, inputs.size(), failure);
    }
}
