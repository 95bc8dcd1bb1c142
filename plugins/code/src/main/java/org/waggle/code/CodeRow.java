package org.waggle.code;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.waggle.code.CodeReward.Grading;
import org.waggle.common.data.Problem;
import org.waggle.common.storage.CellJson;
import org.waggle.common.storage.Json;
import org.waggle.executor.prompt.task.ProblemColumns;
import org.waggle.executor.prompt.task.RowTask;

/** The columns of a programming problem. */
final class CodeRow {
    static final String SETUP = "code_setup";
    static final String STARTER = "starter_code";
    static final String CHECKER = "generated_checker";
    static final String PLUS_INPUT = "plus_input";

    /** Columns of which only the first with a value counts, since the others repeat its tests. */
    private static final List<String> WHOLE = List.of("tests", "test", "test_list", "test_cases", "input_output");

    /** The same, for rows whose answer has no tests either: KodCode, EvalPlus, open-r1 and PrimeIntellect, NeMo Gym. */
    private static final List<String> OTHER = List.of(
            "test_code", "assertion", "official_tests", "verification_info.test_cases", "verifier_metadata.unit_tests");

    /** Columns whose tests are added to any others: LiveCodeBench's and CodeContests'. */
    private static final List<String> PARTS =
            List.of("public_test_cases", "private_test_cases", "public_tests", "private_tests", "generated_tests");

    /** The top-level columns that may hold tests. */
    static final List<String> TEST_COLUMNS = Stream.of(WHOLE, OTHER, PARTS)
            .flatMap(List::stream)
            .map(path -> path.split("\\.", 2)[0])
            .toList();

    private static final List<String> REFERENCES =
            List.of("canonical_solution", "solution", "solutions", "gold_standard_solution");
    private static final Set<String> DETAILS = Set.of(
            "code", "test_imports", "test_setup_code", "entry_point", "fn_name", "metadata", "language", "input_mode");
    private static final Set<String> ONLY_FOR_BENCHMARKS =
            Set.of(SETUP, STARTER, CHECKER, PLUS_INPUT, "base_input", "atol");

    /** CodeContests numbers the languages of its solutions, or names them. */
    private static final Set<String> PYTHON_3 = Set.of("3", "PYTHON3");

    private static final Set<String> OTHER_LANGUAGES = Set.of("cpp", "c++", "java", "javascript", "rust", "go");
    private static final Pattern ASSERTION = Pattern.compile("(?m)(?:^|[:;]) *+assert\\b|\\.assert[A-Z_]|\\braises\\(");

    /** Matches what every solution has: it defines a function, completes one or prints. */
    private static final Pattern PROGRAM =
            Pattern.compile("(?m)\\bdef \\w++ ?\\(|^[ \\t]*+return\\b|= ?lambda\\b[^:\\n]*+:|\\b(?:print|write)\\(");

    private final Problem problem;
    private final ProblemColumns columns;
    private final Grading grading;

    CodeRow(Problem problem, Grading grading) {
        this.problem = problem;
        this.columns = new ProblemColumns(problem);
        this.grading = grading;
    }

    /** Returns whether a top-level column is ever read, in any letter case. */
    static boolean reads(String column, Grading grading) {
        String name = column.strip().toLowerCase(Locale.ROOT);
        return Stream.of(TEST_COLUMNS, REFERENCES, DETAILS).anyMatch(names -> names.contains(name))
                || (grading == Grading.BENCHMARK && ONLY_FOR_BENCHMARKS.contains(name));
    }

    Problem problem() {
        return problem;
    }

    /**
     * Returns the first of these columns or nested fields that has text, a list or an object; JSON text is parsed.
     * Otherwise a missing node.
     */
    JsonNode first(String... paths) {
        return Stream.of(paths)
                .map(this::value)
                .filter(value -> (value.isTextual() || value.isContainerNode()) && hasContent(value))
                .findFirst()
                .orElse(MissingNode.getInstance());
    }

    /** Returns the value of a column or of one of its fields; a missing node if the grading does not read it. */
    JsonNode value(String path) {
        String[] steps = path.split("\\.", 2);
        JsonNode column = steps[0].equals(RowTask.ANSWER) || reads(steps[0], grading)
                ? columns.value(steps[0])
                : MissingNode.getInstance();
        return steps.length == 1 ? column : CellJson.parsed(column.path(steps[1]));
    }

    /** A table fills the struct of a row without tests with nulls or empty lists. */
    private static boolean hasContent(JsonNode value) {
        return value.isContainerNode()
                ? Json.elements(value).anyMatch(CodeRow::hasContent)
                : !value.asText("").isBlank();
    }

    /** Returns the values that together are the row's tests; none if it has no tests. */
    List<JsonNode> tests() {
        JsonNode whole = first(WHOLE.toArray(String[]::new));
        if (whole.isMissingNode()) {
            whole = hasTestsAsAnswer() ? value(RowTask.ANSWER) : first(OTHER.toArray(String[]::new));
        }
        List<JsonNode> parts = PARTS.stream()
                .map(this::first)
                .filter(part -> part.isContainerNode() || PackedTests.isPacked(part) || asserts(part))
                .toList();
        return whole.isMissingNode() ? parts : joined(whole, parts);
    }

    /** Adds the parts of the same kind. If the tests are one of the parts, the recipe has chosen that one by a role. */
    private static List<JsonNode> joined(JsonNode tests, List<JsonNode> parts) {
        Stream<JsonNode> more = parts.stream().filter(part -> areCases(tests) ? areCases(part) : asserts(part));
        return parts.contains(tests)
                ? List.of(tests)
                : Stream.concat(Stream.of(tests), more).toList();
    }

    private static boolean areCases(JsonNode tests) {
        return Cases.areIn(tests) || PackedTests.isPacked(tests);
    }

    private static boolean asserts(JsonNode tests) {
        return ASSERTION.matcher(text(tests)).find();
    }

    /** Returns whether the dataset has a column for tests, even if this row leaves it empty. */
    boolean hasTestColumn() {
        return Stream.of(WHOLE, OTHER, PARTS)
                .flatMap(List::stream)
                .anyMatch(path -> !value(path).isMissingNode());
    }

    /** Returns whether the answer is the row's tests, as in verl's datasets. */
    boolean hasTestsAsAnswer() {
        JsonNode answer = value(RowTask.ANSWER);
        return areCases(answer) || (asserts(answer) && !hasReferenceAsAnswer());
    }

    /** Returns whether the answer is a program, and so no value that another verifier could compare with. */
    boolean hasProgramAsAnswer() {
        return hasReferenceAsAnswer() || PROGRAM.matcher(problem.answer()).find();
    }

    /** Returns whether the answer is a reference solution, as it is if that column's name is {@code solution}. */
    boolean hasReferenceAsAnswer() {
        return references().contains(problem.answer());
    }

    /** Returns the reference solutions in Python 3, if the row has any. */
    List<String> references() {
        JsonNode value = first(REFERENCES.toArray(String[]::new));
        // Outside MBPP, a column named code may be a program to repair.
        if (!first("test_list").isMissingNode()) {
            value = first("canonical_solution", "solution", "code");
        } else if (value.isMissingNode() && !first(SETUP).isMissingNode()) {
            value = columns.value(RowTask.COMPLETION);
        }
        return solutions(value)
                .filter(JsonNode::isTextual)
                .map(JsonNode::asText)
                .toList();
    }

    private static Stream<JsonNode> solutions(JsonNode value) {
        if (value.isArray()) {
            return Json.elements(value).flatMap(CodeRow::solutions);
        }
        JsonNode language = value.path("language");
        if (language.isArray()) {
            return IntStream.range(0, language.size())
                    .filter(index -> PYTHON_3.contains(language.get(index).asText()))
                    .mapToObj(value.path("solution")::path);
        }
        return Stream.of(PYTHON_3.contains(language.asText()) ? value.path("solution") : value);
    }

    /** Returns why the problem does not ask for a program that the sandbox can judge, if so. */
    Optional<String> unsupported() {
        String language = first("verification_info.language", "language").asText();
        if (OTHER_LANGUAGES.contains(language.toLowerCase(Locale.ROOT))) {
            return Optional.of("its language is %s, and the reward code runs Python".formatted(language));
        }
        return Optional.of("its program must read and write files")
                .filter(reason -> first("input_mode").asText().equals("file"));
    }

    /** Returns a text, or a list of lines as one text. */
    static String text(JsonNode value) {
        return value.isArray()
                ? Json.elements(value).map(CodeRow::text).collect(Collectors.joining("\n"))
                : value.asText("");
    }
}
