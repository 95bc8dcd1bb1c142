package org.waggle.code;

import com.fasterxml.jackson.databind.node.TextNode;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.waggle.code.Cases.Case;
import org.waggle.code.sandbox.Request;
import org.waggle.code.sandbox.Request.AfterFailure;
import org.waggle.code.sandbox.Result;
import org.waggle.code.sandbox.Runner;

/**
 * Standard inputs, each with the output that the program must print.
 *
 * @param checker a script that judges each output; empty if the output is compared
 */
record InputTests(List<Case> cases, String checker) implements Tests {
    private static final Pattern READING = Pattern.compile("\\b(?:input\\(|stdin\\b|open\\(0)");
    private static final Pattern WRITING = Pattern.compile("\\b(?:print|write)");

    static InputTests of(CodeRow row, List<Case> cases) {
        if (cases.stream()
                .flatMap(each -> Stream.of(each.input(), each.output()))
                .anyMatch(value -> value.isNull() || value.isObject())) {
            throw new UnusableTests("an input or an output is no text");
        }
        return new InputTests(cases, row.first(CodeRow.CHECKER).asText());
    }

    @Override
    public String program(Reply reply) {
        return reply.withNeeded(reply.lastBlock(READING.asPredicate().and(WRITING.asPredicate()))
                .orElseGet(reply::firstBlock));
    }

    @Override
    public Result run(String program, Runner runner, AfterFailure afterFailure) {
        return Cases.run(cases, each -> request(program, each), runner, afterFailure);
    }

    private Request request(String program, Case test) {
        return Request.onInput(
                program, CodeRow.text(test.input()).replace("\r\n", "\n"), CodeRow.text(test.output()), checker);
    }

    @Override
    public List<String> requiredNames() {
        return List.of();
    }

    @Override
    public Optional<String> defect(Runner runner) {
        if (checker.isEmpty()) {
            return Optional.empty();
        }
        // A string of JSON is one of Python too.
        String printing = "print(%s, end='')"
                .formatted(new TextNode(CodeRow.text(cases.get(0).output())));
        Result result = runner.run(request(printing, cases.get(0)));
        return Optional.of("their checker rejects the expected output with " + result.failure())
                .filter(any -> !result.hasPassed());
    }
}
