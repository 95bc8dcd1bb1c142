package org.waggle.code;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.waggle.code.sandbox.Request;
import org.waggle.code.sandbox.Request.AfterFailure;
import org.waggle.code.sandbox.Request.Assertions;
import org.waggle.code.sandbox.Request.Prelude;
import org.waggle.code.sandbox.Result;
import org.waggle.code.sandbox.Runner;
import org.waggle.common.storage.Json;

/** Python code that calls the program's functions, as in MBPP and HumanEval. */
record AssertionTests(Prelude prelude, Assertions assertions, Definitions definitions) implements Tests {
    private static final Pattern WORD = Pattern.compile("(?U)\\w+");
    private static final Pattern START_OF_CODE = Pattern.compile("(?m)^(?:(?:from|import|def|class) |@|\\w++ = )");

    static AssertionTests of(CodeRow row, String tests) {
        String source = String.join(
                "\n", CodeRow.text(row.first("test_imports")), CodeRow.text(row.first("test_setup_code")), tests);
        String entryPoint = row.first("entry_point").asText().strip();
        Prelude prelude = new Prelude(row.first(CodeRow.SETUP).asText(), starter(row, entryPoint));
        // A reply may add tests of its own under the same names, so what the tests define is not tested.
        Set<String> tested = new HashSet<>(words(entryPoint.isEmpty() ? source : entryPoint));
        if (entryPoint.isEmpty()) {
            Definitions.names(source).forEach(tested::remove);
        }
        Definitions definitions = new Definitions(Set.copyOf(tested), prelude.starter());
        String reference = row.references().stream().findFirst().orElse("");
        List<JsonNode> inputs = furtherInputs(row);
        if (!inputs.isEmpty() && (reference.isEmpty() || entryPoint.isEmpty())) {
            throw new UnusableTests(
                    "plus_input needs an entry_point and a canonical_solution, which gives its outputs");
        }
        return new AssertionTests(
                prelude,
                new Assertions(
                        source,
                        entryPoint,
                        inputs.isEmpty() ? reference : Reply.dedent(definitions.in(new Reply(reference))),
                        inputs,
                        row.value("atol").asDouble()),
                definitions);
    }

    /** Returns EvalPlus's inputs, whose own files do not have them among the tests. */
    private static List<JsonNode> furtherInputs(CodeRow row) {
        return Stream.of("base_input", CodeRow.PLUS_INPUT)
                .map(row::value)
                .flatMap(Json::elements)
                .toList();
    }

    /** Returns the code that begins the entry point, with its imports and helpers; empty if there is none. */
    private static String starter(CodeRow row, String entryPoint) {
        Predicate<String> beginsEntryPoint =
                code -> Definitions.defines(code, name -> (entryPoint + "(").startsWith(name + "("));
        return Optional.of(row.first(CodeRow.STARTER).asText())
                .filter(beginsEntryPoint)
                .or(() -> new Reply(row.problem().prompt()).lastBlock(beginsEntryPoint))
                .flatMap(code ->
                        START_OF_CODE.matcher(code).results().findFirst().map(start -> code.substring(start.start())))
                .orElse("");
    }

    private static List<String> words(String code) {
        return WORD.matcher(code).results().map(MatchResult::group).toList();
    }

    @Override
    public String program(Reply reply) {
        return definitions.in(reply);
    }

    @Override
    public Result run(String program, Runner runner, AfterFailure afterFailure) {
        return runner.run(Request.withTests(Reply.dedent(program), prelude, assertions, afterFailure));
    }

    @Override
    public List<String> requiredNames() {
        if (!assertions.entryPoint().isEmpty()) {
            return words(assertions.entryPoint());
        }
        // Another name may come from a wildcard import.
        return TestedNames.in(prelude.setup() + "\n" + assertions.source()).stream()
                .filter(name ->
                        assertions.reference().isEmpty() || Definitions.defines(assertions.reference(), name::equals))
                .toList();
    }
}
