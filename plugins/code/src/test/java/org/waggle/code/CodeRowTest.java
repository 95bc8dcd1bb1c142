package org.waggle.code;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.waggle.code.Programs.SANDBOX;
import static org.waggle.code.Programs.problem;
import static org.waggle.code.Programs.scores;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.code.CodeReward.Credit;
import org.waggle.code.CodeReward.Grading;
import org.waggle.common.data.Problem;
import org.waggle.common.spi.Verifier.UnfinishedReasoning;
import org.waggle.common.storage.Json;

/** JSON is written with single quotes. */
class CodeRowTest {
    private static final CodeReward UNCHECKED =
            new CodeReward(Credit.ALL, false, SANDBOX, UnfinishedReasoning.ZERO, Grading.BENCHMARK, false);

    private static Problem row(String columns, String answer) {
        Map<String, Object> values = new TreeMap<>();
        Json.tryParse(columns.replace('\'', '"'))
                .orElseThrow()
                .properties()
                .forEach(column -> values.put(column.getKey(), column.getValue()));
        return problem("Solve it.", values, answer);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            3 | {'public_tests': {'input': ['1'], 'output': ['2']}, 'private_tests': {'input': [], 'output': []}, 'generated_tests': {'input': ['1', '2'], 'output': ['2', '3']}}
            2 | {'public_test_cases': [{'input': '1', 'output': '2'}], 'private_test_cases': 'eJxrYJlqwwABPRbR1UqZeQWlJUpWCkqmMXlKOgpK+aUlUAEziEBJanFJSWVBKkiouCQlM0+pNnaKHgCWNRRO'}
            1 | {'verification_info': {'language': 'python', 'test_cases': [{'fn_name': null, 'type': 'stdin_stdout', 'input': '1', 'output': '2'}]}}
            1 | {'official_tests': [{'input': '1', 'output': '2'}], 'generated_tests': 25}
            2 | {'verifier_metadata': {'unit_tests': {'inputs': ['1', '2'], 'outputs': ['2', '3']}}}
            3 | {'tests': [{'input': '1', 'output': '2'}], 'private_tests': {'input': ['2', '3'], 'output': ['3', '4']}}
            1 | {'tests': [{'input': '1', 'output': '2'}], 'public_tests': [{'input': '1', 'output': '2'}], 'private_tests': [{'input': '2', 'output': '3'}]}
            1 | {'tests': [{'input': '1', 'output': '2'}], 'entry_point': 'main', 'fn_name': null}
            1 | {'tests': [{'input': '1', 'output': '2', 'type': 'stdin'}], 'fn_name': 'main'}
            1 | {'test': {'stdin': ['1'], 'stdout': ['2']}}
            """)
    void allTestsOfAPublishedLayoutAreFound(int count, String columns) {
        Tests tests = Tests.of(new CodeRow(row(columns, ""), Grading.BENCHMARK));

        assertThat(((InputTests) tests).cases()).hasSize(count);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            {'input_output': ''}                                           | its tests are invalid: they are empty
            {'tests': {'fn_name': 'f', 'inputs': [], 'outputs': []}}       | its tests are invalid: they are empty
            {'tests': {'inputs': ['1'], 'outputs': []}}                    | its tests are invalid: the numbers of
            {'tests': [{'input': '1', 'output': '1', 'testtype': 'functional'}]} | its tests are invalid: they call a function that
            {'tests': {'fn_name': 'f', 'inputs': ['x y'], 'outputs': [1]}} | its tests are invalid: an input is neither
            {'tests': 'assert f()', 'plus_input': [[1]]}                   | its tests are invalid: plus_input needs
            {'tests': 'assert f()', 'language': 'cpp'}                     | its language is cpp
            {'tests': 'assert f()', 'input_mode': 'file'}                  | its program must read and write files
            """)
    void aRowWithAKnownDefectIsDroppedAndNotRefused(String columns, String reason) {
        UNCHECKED.validate(row(columns, ""));

        assertThat(UNCHECKED.reasonToDrop(row(columns, "")).orElseThrow()).startsWith(reason);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            {'fn_name': 'f', 'tests': [{'input': [1, 2], 'output': 3}]}
            {'fn_name': 'f', 'tests': [{'input': '1', 'output': '3'}]}
            {'entry_point': 'f', 'tests': {'inputs': [[1, 2]], 'outputs': [3]}}
            {'entry_point': 'Solution().f', 'tests': [{'input': '1', 'output': '3', 'testtype': 'functional'}]}
            """)
    void aColumnMayNameTheFunctionToCall(String columns) {
        Tests tests = Tests.of(new CodeRow(row(columns, ""), Grading.BENCHMARK));

        assertThat(((CallTests) tests).function()).isEqualTo("f");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            {'tests': 'assert f(1)', 'private_tests': 'assert f(2)'}
            {'test_cases': ['assert f(1)'], 'private_tests': ['assert f(2)'], 'generated_tests': '25'}
            {'public_tests': 'assert f(1)', 'private_tests': 'assert f(2)'}
            """)
    void privateAssertionsAreRunToo(String columns) {
        Tests tests = Tests.of(new CodeRow(row(columns, ""), Grading.BENCHMARK));

        assertThat(((AssertionTests) tests).assertions().source().strip()).isEqualTo("assert f(1)\nassert f(2)");
    }

    @Test
    void scoringSuchARowIsAnError() {
        assertThatThrownBy(() -> scores(UNCHECKED, row("{'tests': []}", ""), "print(1)"))
                .hasMessage("Invalid tests: they are empty");
    }

    @Test
    void onlyTheSolutionsInPython3AreReferences() {
        Problem problem = row("{'solutions': {'language': [2, 3, 1], 'solution': ['cpp', 'python', 'old']}}", "");

        assertThat(new CodeRow(problem, Grading.BENCHMARK).references()).containsExactly("python");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            {}                                             | {'inputs': ['1'], 'outputs': ['2']} | true  | true
            {}                                             | assert f() == 1                     | true  | true
            {'test': 'assert f()', 'solution': 'f = int'}  | f = int                             | true  | true
            {'tests': 'assert f()'}                        | def f(): return 1                   | true  | true
            {'tests': [{'input': '1', 'output': '1'}]}     | print(input())                      | true  | true
            {'tests': null}                                | def f(): return 1                   | false | false
            {'tests': 'assert f()'}                        | 4                                   | true  | false
            {'tests': {'inputs': [], 'outputs': null}}     | [1, 2]                              | false | false
            {'tests': null, 'solution': 'We assert that.'} | We assert that.                     | false | false
            """)
    void aRowIsForThisRewardIfItHasTests(String columns, String answer, boolean applies, boolean ownsAnswer) {
        assertThat(UNCHECKED.appliesTo(row(columns, answer))).isEqualTo(applies);
        assertThat(UNCHECKED.ownsAnswer(row(columns, answer))).isEqualTo(ownsAnswer);
    }

    @Test
    void theRewardDeclaresTheColumnsOfItsGrading() {
        CodeReward strict = new CodeReward(Credit.ALL, true, SANDBOX, UnfinishedReasoning.ZERO, Grading.STRICT, false);
        List<String> columns = List.of("Test_List", "verification_info", "plus_input", "hints");

        assertThat(columns.stream().filter(UNCHECKED::mayRead)).containsExactlyElementsOf(columns.subList(0, 3));
        assertThat(columns.stream().filter(strict::mayRead)).containsExactlyElementsOf(columns.subList(0, 2));
    }
}
