package org.waggle.code;

import static org.assertj.core.api.Assertions.assertThat;
import static org.waggle.code.Programs.ADD;

import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.data.Seed;
import org.waggle.executor.Examples;
import org.waggle.executor.LinearTime;

class ReplyTest {
    private static final Tests TESTS = Tests.of(new CodeRow(Programs.ADDITION, CodeReward.Grading.BENCHMARK));
    private static final List<String> DISTRACTIONS = List.of(
            "Here is `add`, which adds:\n",
            "```python\nprint(add(1, 2))\n```\n",
            "```\n3\n```\n",
            "```bash\npip install add\n```\n",
            "```ruby\ndef add(a, b) a + b end\n```\n",
            "```py\ndef test_sum():\n    assert add(1, 1) == 2\n```\n",
            "Use ```add(1, 2)``` to call it.\n");
    private static final List<UnaryOperator<String>> FENCES = List.of(
            code -> "```python\n" + code + "```\n", code -> "Sure: ``` Python3 \n" + code.strip() + "```\n",
            code -> "````\n" + code + "````\n", code -> "1. Define it:\n" + ("```py\n" + code + "```").indent(3),
            code -> "<answer>```python\n" + code + "```</answer>\n",
                    code -> ("```python\n" + code + "```\n").replace("\n", "\r\n"));

    private static String program(String text) {
        return Reply.dedent(TESTS.program(Reply.of(Examples.completion(0, text))))
                .strip();
    }

    private static <T> T one(List<T> choices, Seed seed) {
        return choices.get((int) seed.below(choices.size()));
    }

    private static String distractions(Seed seed) {
        return LongStream.range(0, seed.below(4))
                .mapToObj(index -> one(DISTRACTIONS, seed.at(index)))
                .collect(Collectors.joining());
    }

    @Test
    void theLastDefinitionIsFoundAmongDraftsExamplesAndOutput() {
        for (int trial = 0; trial < 1000; trial++) {
            Seed seed = new Seed(1).at(trial);
            String draft = one(FENCES, seed.at(0)).apply(ADD.replace('+', '-')).repeat(trial % 2);
            String reply =
                    draft + distractions(seed.at(1)) + one(FENCES, seed.at(2)).apply(ADD) + distractions(seed.at(3));

            assertThat(program(reply)).as(reply).isEqualTo(ADD.strip());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"def test_add():\n    %s\n", "class TestAdd:\n    def test_one(self):\n        %s\n"})
    void aTestThatIsNamedLikeOneOfTheRowIsNotTheProgram(String template) {
        String test = "from solution import add\n" + template.formatted("assert add(1, 2) == 3");
        Tests tests = Tests.of(new CodeRow(Programs.problem("test", test), CodeReward.Grading.BENCHMARK));
        Reply reply = new Reply(FENCES.get(0).apply(ADD) + FENCES.get(0).apply(test));

        assertThat(tests.program(reply).strip()).isEqualTo(ADD.strip());
    }

    @Test
    void theHelpersOfEarlierBlocksAreAdded() {
        String one = "def one():\n    return 1\n";
        String plus = "def plus(a, b):\n    return (a + b) * one()\n";
        String add = "def add(a, b):\n    return plus(a, b)\n";
        String reply = Stream.of(one, plus.replace('+', '-'), plus, "def unused():\n    exit()\n", add)
                .map(FENCES.get(0))
                .collect(Collectors.joining("Then:\n"));

        assertThat(program(reply)).isEqualTo((one + plus + add).strip());
        String nested = "def add(a, b):\n    def one():\n        return 1\n    return (a + b) * one()\n";
        assertThat(program(FENCES.get(0).apply(one) + FENCES.get(0).apply(nested)))
                .isEqualTo(nested.strip());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "%s",
                "```python\n%s",
                "%s```\nThat adds.",
                "Well.\n<code>\n%s</code>",
                "<answer>%s</answer>",
                "Here's a function:\n\n%s\nYou can call it:\n```python\nadd(1, 2)\n```",
                "<reasoning>\n```python\ndef add(): pass\n```\n</reasoning>\n%s",
                "<think>\n```python\ndef add(): pass\n```\n</think>\n%s"
            })
    void codeIsFoundWithoutAPairOfFences(String template) {
        assertThat(program(template.formatted(ADD))).isEqualTo(ADD.strip());
    }

    @ParameterizedTest
    @ValueSource(strings = {"`", "```\n", "``` ", " ", "\n", "a", "def ", "<code>"})
    void repetitiveRepliesTakeLinearTime(String part) {
        LinearTime.assertUpTo(
                100_000, size -> assertThat(program(part.repeat(size))).doesNotContain("add"));
    }

    @Test
    void aSentenceInADocstringDoesNotEndTheCode() {
        String code = "\"\"\"\nThis module adds.\n\"\"\"\n" + ADD;

        assertThat(program(code + "That is all.")).isEqualTo(code.strip());
    }
}
