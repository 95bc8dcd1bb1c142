package org.waggle.code;

import static org.assertj.core.api.Assertions.assertThat;
import static org.waggle.code.Programs.REWARD;
import static org.waggle.code.Programs.SANDBOX;
import static org.waggle.code.Programs.failure;
import static org.waggle.code.Programs.problem;
import static org.waggle.code.Programs.scores;

import com.fasterxml.jackson.databind.node.TextNode;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.code.CodeReward.Credit;
import org.waggle.code.CodeReward.Grading;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Scores;
import org.waggle.common.spi.Verifier.UnfinishedReasoning;

/** In the tables, a tilde stands for a line break. */
@EnabledOnOs(OS.LINUX)
class GradingTest {
    private static final CodeReward STRICT =
            new CodeReward(Credit.ALL, true, SANDBOX, UnfinishedReasoning.ZERO, Grading.STRICT, false);
    private static final String SUM_CHECKER = """
            import sys
            given, _, printed = (open(path).read() for path in sys.argv[1:4])
            print(int(sum(map(int, printed.split())) == int(given)))
            """;

    private static Problem printing(String expected) {
        return problem("tests", List.of(Map.of("input", "5000\n", "output", expected.replace('~', '\n'))));
    }

    private static Problem checkedBy(String checker) {
        return problem(
                "",
                Map.of("tests", List.of(Map.of("input", "5\n", "output", "1 4\n")), "generated_checker", checker),
                "");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            class Solution:~ def f(self, xs): return List[int] and max(xs)     | assert Solution().f([4, 9]) == 9
            def f(xs): return reduce(math.gcd, xs)                             | assert f([12, 18]) == 6
            def f(n): return Counter([n]).most_common(), pow(n, 2, 5), inf     | assert f(3)[:2] == ([(3, 1)], 4)
            def f(n): return n and 1 + f(n - 1)                                | assert f(20000) == 20000
            """)
    void aProgramHasTheUsualImportsAndDeepRecursionUnlessTheGradingIsStrict(String program, String tests) {
        String reply = program.replace('~', '\n');

        assertThat(failure(problem("tests", tests), reply)).isEmpty();
        assertThat(scores(STRICT, problem("tests", tests), reply).values()).containsExactly(0);
    }

    @Test
    void aScriptHasThemToo() {
        assertThat(failure(printing("5000"), "@cache\ndef f(n): return n and 1 + f(n - 1)\nprint(f(int(input())))"))
                .isEmpty();
        assertThat(failure(printing("5000"), "def f(): f()\nprint(f(), input())"))
                .startsWith("error: RecursionError");
    }

    @Test
    void aScriptMayEndEarlyWithReturn() {
        String script = "def f(n): return n\nfor n in [f(int(input()))]:\n    return print(n)\nprint('late')";

        assertThat(failure(printing("5000"), script)).isEmpty();
        assertThat(scores(STRICT, printing("5000"), script).values()).containsExactly(0);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "def test(capsys):~ f(1); capsys.readouterr()~ f(2); assert capsys.readouterr().out == '2\\n'",
                "with contextlib.redirect_stdout(io.StringIO()) as out: f(2)~f(3)~assert out.getvalue() == '2\\n'",
                "from unittest import mock~@mock.patch('sys.stdout', new_callable=io.StringIO)~"
                        + "def test(out): f(2); assert out.getvalue() == '2\\n'"
            })
    void testsCanCaptureWhatTheProgramPrints(String tests) {
        Problem problem = problem("tests", tests.replace('~', '\n'));

        assertThat(failure(problem, "print('loaded')\ndef f(n): print(n)")).isEmpty();
        assertThat(failure(problem, "def f(n): return n")).startsWith("wrong answer");
    }

    @Test
    void aUsualImportDoesNotStandInForTheTestedFunction() {
        assertThat(failure(Programs.ADDITION, "def plus(a, b): return a + b")).startsWith("error: NameError");
    }

    @Test
    void aStarterMayNameTypesThatItDoesNotImport() {
        String starter = "class Solution:\n    def f(self, root: Optional[TreeNode]) -> List[int]:\n        ";
        Problem problem = problem(
                "Solve it.\n```python\n" + starter + "\n```",
                Map.of("entry_point", "Solution().f", "test", "def check(f): assert f(None) == []"),
                "");

        assertThat(failure(problem, "class Solution:\n    def f(self, root): return []"))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', ignoreLeadingAndTrailingWhitespace = false, textBlock = """
            2.5|2.500000|true
            0.333333333|0.333333333333|true
            1000000.5|1000000.9|true
            Case 1: 1e-7|Case 1:  0.0|true
            7| 7|true
            3.0~-0|3~0|true
            0.33|0.333333333333|false
            1000000000000000000|1000000000000000001|false
            5.0000001|5|false
            11|0011|false
            nan|0.5|false
            1 2|1~2|false
            * *|*  *|false
            Yes|YES|false
            """)
    void decimalsCountByValueAndIntegersExactly(String printed, String expected, boolean passes) {
        String program = "print(%s)".formatted(new TextNode(printed.replace('~', '\n')));

        assertThat(failure(printing(expected), program).isEmpty()).isEqualTo(passes);
        assertThat(scores(STRICT, printing(expected), program).values()).containsExactly(0);
    }

    @Test
    void letterCaseCanBeIgnored() {
        CodeReward reward =
                new CodeReward(Credit.ALL, true, SANDBOX, UnfinishedReasoning.ZERO, Grading.BENCHMARK, true);

        assertThat(scores(reward, printing("YES"), "print('Yes')", "print('No')")
                        .values())
                .containsExactly(1, 0);
    }

    @Test
    void aRowsCheckerJudgesTheOutputUnlessTheGradingIsStrict() {
        Problem problem = checkedBy(SUM_CHECKER);

        assertThat(REWARD.reasonToDrop(problem)).isEmpty();
        assertThat(failure(problem, "print(int(input()) - 1, 1)")).isEmpty();
        assertThat(failure(problem, "print(1, 1)")).isEqualTo("wrong answer: the checker printed '0' in test 1");
        assertThat(failure(problem, "print('five')"))
                .startsWith("wrong answer: the checker failed with error: ValueError");
        assertThat(scores(STRICT, problem, "print(4, 1)", "print(1, 4)").values())
                .containsExactly(0, 1);
    }

    @Test
    void aCheckerIsConfinedAndARowIsDroppedIfItRejectsTheExpectedOutput() {
        assertThat(REWARD.reasonToDrop(checkedBy("open('/etc/passwd')\nprint(1)"))
                        .orElseThrow())
                .startsWith("its tests are invalid: their checker rejects the expected output")
                .contains("PermissionError");
    }

    @Test
    void aProgramCanNeitherReadNorBlockTheFilesOfItsChecker() {
        String searching = """
                import os
                for descriptor in range(3, 64):
                    try: print(open(f'/dev/fd/{descriptor}').read())
                    except OSError: pass
                print(*(open(name).read() for name in os.listdir()))
                """;

        assertThat(failure(checkedBy(SUM_CHECKER), searching)).startsWith("wrong answer");
    }

    @Test
    void aLoopEarnsTheShareOfItsPassesAndWeighsOneTest() {
        String loop = "for x, wanted in [(1, 1), (2, 2), (-3, 3), (4, 4)]:\n    assert f(x) == wanted";
        CodeReward share = Programs.reward(Credit.SHARE, SANDBOX);
        CodeReward strict =
                new CodeReward(Credit.SHARE, true, SANDBOX, UnfinishedReasoning.ZERO, Grading.STRICT, false);

        Scores scores = scores(share, problem("test", loop), "def f(x): return x", "f = abs", "def f(x): return 1 / 0");

        assertThat(scores.values()).containsExactly(0.75, 1, 0);
        assertThat(scores.remarks().get(0).words()).startsWith("wrong answer: returned -3 in test 1");
        assertThat(scores(strict, problem("test", loop), "def f(x): return x").values())
                .containsExactly(0);
        assertThat(scores(share, problem("test", "assert f() == [1]\nfor x in f(): assert x"), "f = lambda: [1] * 99")
                        .values())
                .containsExactly(0.5);
    }

    @Test
    void furtherInputsAreJudgedByTheReferenceSolution() {
        Problem problem = problem(
                "def gap(x):\n    \"\"\"The distance from 0.\"\"\"\n",
                Map.of(
                        "entry_point", "gap",
                        "canonical_solution", "    return abs(x) / 1\n",
                        "test", "def check(f):\n    assert f(9) > 8",
                        "plus_input", List.of(List.of(-5), List.of(0)),
                        "atol", 0.01),
                "");

        assertThat(REWARD.reasonToDrop(problem)).isEmpty();
        assertThat(scores(REWARD, problem, "    return abs(x) + 0.005", "    return abs(x) + 0.05", "    return x")
                        .values())
                .containsExactly(1, 0, 0);
        assertThat(scores(STRICT, problem, "    return x").values()).containsExactly(1);
    }

    @Test
    void furtherInputsGetBackTheTuplesThatTheAssertionsShow() {
        Map<String, ?> row = Map.of(
                "entry_point", "grow",
                "canonical_solution", "def grow(pairs): return [pair + (0,) for pair in pairs]",
                "assertion", "assert grow([(1, 2)]) == [(1, 2, 0)]",
                "plus_input", List.of(List.of(List.of(List.of(3, 4), List.of(5)))));

        assertThat(REWARD.reasonToDrop(problem("", row, ""))).isEmpty();
        assertThat(failure(problem("", row, ""), "def grow(pairs): return [(1, 2, 0)]"))
                .endsWith("in test 2, plus_input");
    }

    @Test
    void theRowsHelpersRunBeforeTheProgramAndTheTestsAndKeepTheBuiltInPow() {
        Map<String, String> row = Map.of(
                "code_setup", "from math import *\nclass Node:\n    def __init__(self, value): self.value = value",
                "entry_point", "Solution().f",
                "test", "def check(f): assert f(Node(3)).value == 4");

        assertThat(failure(problem("", row, ""), "class Solution:\n def f(self, n): return Node(pow(n.value, 2, 5))"))
                .isEmpty();
    }
}
