package org.waggle.code;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.waggle.code.Cases.Case;
import org.waggle.code.sandbox.Request;
import org.waggle.code.sandbox.Request.AfterFailure;
import org.waggle.code.sandbox.Request.Prelude;
import org.waggle.code.sandbox.Result;
import org.waggle.code.sandbox.Runner;
import org.waggle.common.storage.CellJson;
import org.waggle.common.storage.Json;

/**
 * Arguments for a function, or for a method of the class {@code Solution}, each with the value that it must return.
 *
 * @param cases each input is a list of arguments, and each output a list of the accepted values
 */
record CallTests(String function, Prelude prelude, List<Case> cases) implements Tests {
    /**
     * Returns the function that a row's cases call; empty if they are standard inputs.
     *
     * @throws UnusableTests if they are calls of a function that nothing names
     */
    static Optional<String> function(CodeRow row, List<JsonNode> parts, List<Case> cases) {
        List<JsonNode> objects = parts.stream()
                .flatMap(part -> part.isArray() ? Json.elements(part) : Stream.of(part))
                .toList();
        Optional<String> named = firstText(objects.stream().map(test -> test.path("fn_name")));
        if (named.isPresent() || objects.stream().anyMatch(test -> isMarked(test, "stdin"))) {
            return named;
        }
        JsonNode own = row.value("fn_name");
        // A script that reads text may have an entry point too, such as main.
        JsonNode entry = new TextNode(row.first("entry_point").asText().replace("Solution().", ""));
        if (objects.stream().noneMatch(test -> isMarked(test, "function"))) {
            boolean readsText = cases.stream().allMatch(each -> each.input().isTextual());
            return firstText(readsText ? Stream.of(own) : Stream.of(own, entry));
        }
        Stream<JsonNode> names =
                Stream.of(row.value("metadata.func_name"), objects.get(0).at("/metadata/func_name"), own, entry);
        return Optional.of(firstText(names)
                .orElseThrow(() ->
                        new UnusableTests("they call a function that neither fn_name nor metadata.func_name names")));
    }

    private static boolean isMarked(JsonNode test, String kind) {
        return Stream.of("type", "testtype")
                .anyMatch(key -> test.path(key).asText().startsWith(kind));
    }

    private static Optional<String> firstText(Stream<JsonNode> values) {
        return values.map(value -> value.asText("").strip())
                .filter(text -> !text.isEmpty())
                .findFirst();
    }

    /**
     * Reads the arguments as a list, as in APPS and TACO, or as lines of JSON, as in LiveCodeBench. The first two wrap
     * the outputs of some problems in lists of one, which cannot be told from such a result, so both pass.
     */
    static CallTests of(CodeRow row, String function, List<Case> cases) {
        boolean mayBeWrapped = cases.stream()
                .allMatch(each -> each.output().isArray() && each.output().size() == 1);
        return new CallTests(
                function,
                new Prelude(
                        row.first(CodeRow.SETUP).asText(),
                        row.first(CodeRow.STARTER).asText()),
                cases.stream()
                        .map(each -> new Case(arguments(each.input()), Json.tree(accepted(each, mayBeWrapped))))
                        .toList());
    }

    private static JsonNode arguments(JsonNode input) {
        JsonNode arguments = input.isTextual() ? values(input.asText()) : input;
        if (!arguments.isArray()) {
            throw new UnusableTests("an input is neither a list of arguments nor a line of JSON for each");
        }
        return arguments;
    }

    private static List<JsonNode> accepted(Case test, boolean mayBeWrapped) {
        JsonNode output = test.output();
        if (test.input().isTextual() && output.isTextual()) {
            JsonNode parsed = values(output.asText());
            return List.of(parsed.size() == 1 ? parsed.get(0) : output);
        }
        return mayBeWrapped ? List.of(output.get(0), output) : List.of(output);
    }

    /** Returns a list with the value of each line, or text if one is invalid. */
    private static JsonNode values(String lines) {
        return CellJson.parsed(
                new TextNode(lines.lines().filter(line -> !line.isBlank()).collect(Collectors.joining(",", "[", "]"))));
    }

    @Override
    public String program(Reply reply) {
        return Reply.dedent(new Definitions(Set.copyOf(List.of(function, "Solution")), prelude.starter()).in(reply));
    }

    @Override
    public Result run(String program, Runner runner, AfterFailure afterFailure) {
        // The starter's empty method would be called in place of a function of its name.
        Prelude setup = new Prelude(prelude.setup(), "");
        return Cases.run(
                cases,
                each -> Request.call(program, setup, function, each.input(), each.output()),
                runner,
                afterFailure);
    }

    @Override
    public List<String> requiredNames() {
        return List.of(function);
    }
}
