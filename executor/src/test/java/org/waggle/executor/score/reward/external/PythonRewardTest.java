package org.waggle.executor.score.reward.external;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.data.Group;
import org.waggle.common.data.Problem;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.StepContext;
import org.waggle.common.storage.UserEnvironment;
import org.waggle.executor.Examples;
import org.waggle.executor.ShortLimit;
import org.waggle.executor.text.tokenizer.ReservedExtra;

@Tag("slow")
class PythonRewardTest {
    private static final Problem PROBLEM = new Problem("1+1", "1+1=", "2", Map.of("level", "easy"));

    @TempDir
    private static Path folder;

    private static Path file = Path.of("");

    @BeforeAll
    static void write() throws IOException {
        file = Files.writeString(folder.resolve("rewards.py"), """
            import os, sys, time

            calls = 0

            def equal(prompts, completions, answer, level, **columns):
                print("not a reply")
                assert prompts == ["1+1="] * len(completions) and set(level) == {"easy"}
                return [1.0 if c == a else 0 for c, a in zip(completions, answer)]

            def number(completions, **columns):
                return [float(c) for c in completions]

            def counted(completions, **columns):
                global calls
                calls += 1
                if completions[0] == "die":
                    os._exit(3)
                if completions[0] == "sleep":
                    time.sleep(600)
                return [calls]

            def kinds(completions, answer, tests, level="any", **columns):
                assert answer == [None] * len(completions) and level == "any"
                return [0.5 if t is None else 1 for t in tests]

            def nothing(completions, **columns):
                return [None]
            """);
    }

    private static PythonReward reward(String function) {
        return new PythonReward(file.toString(), function, "python3", 300);
    }

    private static double[] scores(PythonReward reward, String... texts) {
        Group group = Examples.group(PROBLEM, texts);
        return reward.score(group, Examples.CONTEXT).values();
    }

    @Test
    void aFunctionIsCalledAsTrlCallsIt() {
        PythonReward patient = new PythonReward(file.toString(), "equal", "python3", 300);
        assertThat(scores(patient, "2", "3", "naïve \u2028 東京")).containsExactly(1, 0, 0);
    }

    private static PythonReward written(String name, String source) throws IOException {
        Path own = Files.createTempDirectory(folder, "module").resolve(name);
        return new PythonReward(Files.writeString(own, source).toString(), "reward", "python3", 60);
    }

    @Test
    void anEditedFileGetsANewWorkerOutsideARun() throws IOException {
        PythonReward reward = written("edited.py", "");
        for (int value : new int[] {1, 20}) {
            Files.writeString(Path.of(reward.file()), "def reward(completions): return [%d]".formatted(value));

            assertThat(reward.withCode()
                            .score(Examples.group(PROBLEM, "x"), Examples.CONTEXT)
                            .values())
                    .containsExactly(value);
        }
    }

    @Test
    void theDefaultFunctionIsRewardOrElseTheOneNamedAfterTheFile() throws IOException {
        String source = "def brief(completions): return [1]\ndef both(completions): return [2]\n";

        assertThat(scores(written("brief.py", source), "x")).containsExactly(1);
        assertThat(scores(written("both.py", source + "def reward(completions): return [3]"), "x"))
                .containsExactly(3);
    }

    @Test
    void theOnlyPublicFunctionThatAFileDefinesNeedsNoParticularName() throws IOException {
        String source = "from re import search\ndef _helper(): return 4\ndef polite(completions): return [_helper()]";

        assertThat(scores(written("my_rewards.py", source), "x")).containsExactly(4);
    }

    @ParameterizedTest
    @CsvSource({"pooled.py, spawn", "my-reward.py, spawn", "json.py, fork", "my.reward.py, fork"})
    void theFileIsAModuleThatDataclassesAndProcessPoolsFind(String name, String start) throws IOException {
        PythonReward reward = written(name, """
            from __future__ import annotations
            import dataclasses, multiprocessing, sys

            @dataclasses.dataclass
            class Settings:
                bonus: float = 0.5

            def one(text):
                return len(text) + Settings().bonus

            def reward(completions):
                assert sys.stdin.read() == ""
                with multiprocessing.get_context("%s").Pool(1) as pool:
                    return pool.map(one, completions)
            """.formatted(start));

        assertThat(scores(reward, "a", "abc")).containsExactly(1.5, 3.5);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '~', textBlock = """
        def reward(completions, **c): return [c["nums"] == [[3, 4]] and c["target"] == [12] and c["note"] == [None]]
        def reward(answer, level, **c): return [answer == ["12"] and level == ["3"] and "source-columns" not in c]
        def reward(prompts, completions, answer, level): return [1]
        async def reward(completions, *, target): return [target == [12]]
        import functools; f = lambda prompts, completions, answer, level: [1]; reward = functools.wraps(f)(lambda **c: f(**c))
        """)
    void rolesEqualTheirTextAndOtherColumnsArriveTypedIfTheSignatureTakesThem(String source) throws IOException {
        String row = "{\"nums\": [3, 4], \"target\": 12, \"answer\": 12, \"level\": 3, \"note\": null}";
        Problem problem = new Problem("p", "Make 12.", "12", Map.of("level", "3", ReservedExtra.COLUMNS, row));

        assertThat(written("typed.py", source)
                        .score(Examples.group(problem, "3*4"), Examples.CONTEXT)
                        .values())
                .containsExactly(1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '~', quoteCharacter = '`', textBlock = """
        ["Paris","City of Paris"] ~ Paris     ~ Rome      ~ any(each in c for each in a)
        ["Paris","City of Paris"] ~ Paris     ~ Rome      ~ c in ([a] if isinstance(a, str) else a)
        ["Paris","City of Paris"] ~ Paris     ~ Rome      ~ c in json.loads(a)
        ["Paris","City of Paris"] ~ Paris     ~ Rome      ~ c in ast.literal_eval(a)
        {"n":1}                   ~ {"n": 1}  ~ {"n": 2}  ~ json.loads(c) == a == pickle.loads(pickle.dumps(a))
        {"n":1}                   ~ {"n": 1}  ~ {"n": 2}  ~ json.loads(c) == json.loads(a)
        {"n":1}                   ~ {"n":1}   ~ {"n":2}   ~ c == a and c == a.strip() == str(a)
        7                         ~ 7         ~ 8         ~ int(c) == a
        7                         ~ 7         ~ 8         ~ c.strip() == a and a in c and c in {a} and "=" + a == "=7"
        0.5                       ~ 0.501     ~ 0.6       ~ abs(float(c) - a) < 0.1 * a
        1                         ~ B         ~ A         ~ c == "ABCD"[a]
        false                     ~ no        ~ yes       ~ (c == "yes") == a == bool(a) and a == "false"
        0                         ~ no        ~ yes       ~ c == ("yes" if a else "no")
        """)
    void aTypedAnswerServesAsItsValueAndAsItsText(String answer, String right, String wrong, String test)
            throws IOException {
        PythonReward reward = written("roles.py", """
            import ast, json, pickle

            def _score(c, a):
                try:
                    return float(%s)
                except Exception:
                    return 0

            def reward(completions, answer):
                return list(map(_score, completions, answer))
            """.formatted(test));
        Problem problem = new Problem("p", "?", answer, Map.of(ReservedExtra.COLUMNS, "{\"answer\": " + answer + "}"));

        assertThat(reward.score(Examples.group(problem, right, wrong), Examples.CONTEXT)
                        .values())
                .containsExactly(1, 0);
    }

    @Test
    void aColumnThatOtherProblemsHaveIsNone() {
        PythonReward reward = new PythonReward(file.toString(), "kinds", "python3", 300);
        StepContext mixed = Examples.CONTEXT.with(Set.of("answer", "tests"));
        Group without = Examples.group(new Problem("f", "Write f", "", Map.of()), "a", "b");
        Group with = Examples.group(new Problem("g", "Write g", "", Map.of("tests", "g()")), "a");

        assertThat(reward.score(without, mixed).values()).containsExactly(0.5, 0.5);
        assertThat(reward.score(with, mixed).values()).containsExactly(1);
        assertThatThrownBy(() -> reward.score(without, Examples.CONTEXT))
                .hasMessageContaining("its parameter 'tests' is not a column of the data");
    }

    @Test
    void whatItRaisesIsToldWithItsLine() {
        assertThatThrownBy(() -> scores(new PythonReward(file.toString(), "number", "python3", 300), "x"))
                .isInstanceOf(RunException.class)
                .hasMessageStartingWith(
                        "The reward function number of %s failed: ValueError: could not convert string to float: 'x'"
                                        .formatted(file)
                                + " (rewards.py line 11)");
        assertThatThrownBy(() -> scores(new PythonReward(file.toString(), "missing", "python3", 300), "x"))
                .isInstanceOf(RunException.class)
                .hasMessageContaining("AttributeError: module 'rewards' has no attribute 'missing'");
    }

    @Test
    void aProcessThatDiesOrHangsIsToldAndStartedAnew() throws Exception {
        ShortLimit.test(seconds -> {
            PythonReward reward = new PythonReward(file.toString(), "counted", "python3", seconds);
            assertThat(scores(reward, "a")).containsExactly(1);
            assertThat(scores(reward, "a")).containsExactly(2);
            assertThatThrownBy(() -> scores(reward, "die"))
                    .isInstanceOf(RunException.class)
                    .hasMessage("Cannot call reward function counted of %s: its process ended with exit code 3"
                            .formatted(file));
            assertThat(scores(reward, "a")).containsExactly(1);
            assertThatThrownBy(() -> scores(reward, "sleep"))
                    .isInstanceOf(RunException.class)
                    .hasMessage("Cannot call reward function counted of %s: it took longer than %d s (timeout-seconds)"
                            .formatted(file, seconds));
            assertThat(scores(reward, "a")).containsExactly(1);
        });
    }

    @Test
    void whatIsNoNumberIsNoScore() {
        assertThatThrownBy(() -> scores(reward("nothing"), "x"))
                .hasMessageContaining("it returned None or NaN, but must return a number");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '~', textBlock = """
        def reward(completions): return [len(c) for c in completions]
        def reward(completions): return [len(c[0]["content"]) for c in completions]
        def reward(completions): return [sum(len(m.get("content")) for m in c) for c in completions]
        def reward(completions): return [sum(map(str.isalpha, c)) for c in completions]
        async def reward(completions): return [len(c[-1]["content"]) for c in completions]
        def reward(prompts, completions): return [len(c[0]["content"]) * len(p) for p, c in zip(prompts, completions)]
        def reward(completions, completion_ids): return [len(c) * len(c[0]["content"]) for c in completions]
        import sys; reward = lambda completions: [len(sys.intern(c)) for c in completions]
        import pickle; reward = lambda completions: [len(c) * (b"waggle" not in pickle.dumps(c)) for c in completions]
        """)
    void aConversationArrivesInTheFormThatTheFunctionReads(String source) throws IOException {
        assertThat(chatScores(source, "", "abc")).containsExactly(0, 3);
    }

    @Test
    void aFunctionOfMessagesGetsATextAsOneTurn() throws IOException {
        String source = """
                def reward(prompts, completions):
                    lengths = [len(c[0]["content"]) for c in completions]
                    assert [p[0]["role"] + c[0]["role"] for p, c in zip(prompts, completions)] == ["userassistant"] * 2
                    return lengths
                """;

        assertThat(scores(written("turn.py", source), "", "abc")).containsExactly(0, 3);
    }

    @Test
    void aFunctionThatCatchesItsErrorsStillGetsItsForm() throws IOException {
        String source = """
                def one(c):
                    try:
                        return len(%s)
                    except:
                        return -1

                def reward(completions):
                    return [one(c) for c in completions]
                """;

        assertThat(chatScores(source.formatted("c[0]['content']"), "", "abc")).containsExactly(0, 3);
        assertThat(chatScores(source.formatted("c[0]"), "", "abc")).containsExactly(-1, 1);
    }

    @Test
    void aFunctionOfMessagesMayLeaveACompletionOut() throws IOException {
        String source = "def reward(completions): return [len(c[0]['content']) or None for c in completions]";

        assertThat(chatScores(source, "", "abc")).containsExactly(Double.NaN, 3);
    }

    private static double[] chatScores(String source, String... texts) throws IOException {
        Problem chat = new Problem("p", "Hello", "", Map.of(ReservedExtra.ROW, "{\"conversational\": true}"));
        return written("chat.py", source)
                .score(Examples.group(chat, texts), Examples.CONTEXT)
                .values();
    }

    @Test
    void theInterpreterThatStartedWaggleNeedNotBeOnThePath() throws IOException {
        Path python = Files.createTempDirectory(folder, "venv").resolve("python");
        Files.writeString(python, "#!/bin/sh\nIN_VENV=1 exec python3 \"$@\"\n");
        assertThat(python.toFile().setExecutable(true)).isTrue();
        String source = written("venv.py", "import os\ndef reward(completions): return [int('IN_VENV' in os.environ)]")
                .file();
        UserEnvironment.use(Map.of("PATH", System.getenv("PATH"), "WAGGLE_PYTHON", python.toString()), "");
        try {
            assertThat(scores(new PythonReward(source, "reward", "", 60), "x")).containsExactly(1);
            assertThat(scores(new PythonReward(source, "reward", "python3", 60), "x"))
                    .containsExactly(0);
        } finally {
            UserEnvironment.use(System.getenv(), "");
        }
    }

    @Test
    void aPythonThatIsNotThereIsNamed() {
        assertThatThrownBy(() -> scores(new PythonReward(file.toString(), "f", "no-such-python", 1), "x"))
                .isInstanceOf(RunException.class)
                .hasMessageStartingWith(
                        "Cannot start Python for reward function f of %s: Cannot run program".formatted(file))
                .hasMessageEndingWith("(see its key executable)");
    }

    @Test
    void settingsThatMeanNothingAreRefused() {
        assertThatThrownBy(() -> reward("not a name"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("Invalid function: not a name (must be the name of a function)");
        assertThatThrownBy(() -> new PythonReward("f.py", "f", "python3", 0))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("Invalid timeout-seconds: 0 (must be >= 1)");
    }
}
