package org.waggle.executor.score.environment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.waggle.executor.score.environment.TrlEnvironment.AsyncCalls.IN_ORDER;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.data.Action;
import org.waggle.common.data.Group;
import org.waggle.common.data.Observation;
import org.waggle.common.data.Outcome;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.ToolCall;
import org.waggle.common.episode.Chats;
import org.waggle.common.spi.Environment;
import org.waggle.common.spi.Episode;
import org.waggle.common.spi.Reward;
import org.waggle.executor.Examples;
import org.waggle.executor.ShortLimit;
import org.waggle.executor.call.guard.Background;
import org.waggle.executor.call.python.PythonCode;
import org.waggle.executor.call.python.PythonComponent;
import org.waggle.executor.call.python.WorkerProgram;
import org.waggle.executor.rollout.episode.EnvironmentReward;
import org.waggle.executor.score.reward.external.TrainerState;
import org.waggle.executor.score.reward.external.TrlReward;
import org.waggle.executor.text.tokenizer.ReservedExtra;

@Tag("slow")
class PythonEnvironmentTest {
    private static final String RUN = "environment-test";
    private static final Seed GROUP = new Seed(7);
    private static final Problem PROBLEM = new Problem(
            "p", "Count", "", Map.of(ReservedExtra.COLUMNS, "{\"start\": 10}", ReservedExtra.ROW, "{\"values\": {}}"));
    private static final String COUNTER = """
        import asyncio, itertools, os, signal, sqlite3, threading, time
        from random import randrange
        created = itertools.count()
        barrier = threading.Barrier(4)

        class Counter:
            def __init__(self):
                self.number, self.database = next(created), sqlite3.connect(":memory:")

            def reset(self, start, **row):
                self.count = start
                return f" from {start + 1}, secret {randrange(10**9)}"

            def add(self, n: int):
                '''Adds.

                Args:
                    n: How much.
                '''
                self.count += self.database.execute("SELECT ?", [n]).fetchone()[0]
                return self.count

            def run(self, code: str):
                '''Evaluates.

                Args:
                    code: An expression.
                '''
                return eval(code)

            async def get_reward(self):
                return self.count

        def counts(environments, start, log_extra, **others):
            log_extra("instance", [each.number for each in environments])
            return [each.count - first for each, first in zip(environments, start)]
        """;

    @TempDir
    private Path folder;

    @AfterEach
    void stopWorkers() {
        WorkerProgram.stopAll(RUN);
    }

    private String file(String source) throws IOException {
        return Files.writeString(folder.resolve("mine.py"), source).toString();
    }

    private static WorkerProgram program(PythonComponent component) {
        return new WorkerProgram(RUN, component.file(), "", () -> PythonCode.read(component.file()));
    }

    private static Environment bound(PythonEnvironment environment) {
        return environment.bind(program(environment));
    }

    private Environment counter(boolean threads, int timeoutSeconds) throws IOException {
        return bound(
                new TrlEnvironment(file(COUNTER), List.of(), "Counter", 0, IN_ORDER, threads, 1, "", timeoutSeconds));
    }

    private static Outcome call(Episode episode, String tool, String arguments) {
        return episode.step(new Action("", List.of(new ToolCall(tool, arguments))));
    }

    private static String add(Episode episode, int n) {
        return call(episode, "add", "{\"n\": %d}".formatted(n))
                .observations()
                .get(0)
                .content();
    }

    private static String run(Episode episode, String code) {
        return call(episode, "run", "{\"code\": \"%s\"}".formatted(code))
                .observations()
                .get(0)
                .content();
    }

    @Test
    void resultsAndErrorsAreObservedAsInTrlUntilTheLimit() throws IOException {
        Environment environment =
                bound(new TrlEnvironment(file(COUNTER), List.of(), "Counter", 1, IN_ORDER, true, 1, "", 60));
        Episode episode = environment.open(PROBLEM, GROUP, 0);

        Outcome outcome = episode.step(new Action(
                "",
                List.of(
                        new ToolCall("add", "{\"n\": 2}"),
                        new ToolCall("run", "{\"code\": \"{}[5]\"}"),
                        new ToolCall("reset", "{}"),
                        new ToolCall("run", "{\"code\": \"asyncio.sleep(0, [{'type': 'text', 'text': 'late'}])\"}"),
                        ToolCall.malformed("no JSON"))));

        assertThat(Chats.toolNames(episode.opening())).containsExactly("add", "run");
        assertThat(episode.opening().json()).contains("\"Count from 11, secret ");
        assertThat(outcome.observations())
                .containsExactly(
                        Observation.result("add", "12"),
                        Observation.error("run", "{'error': '5'}"),
                        Observation.error("reset", "{'error': 'Tool reset not found.'}"),
                        Observation.result("run", "late"),
                        Observation.error("", "{'error': 'no JSON'}"));
        assertThat(call(episode, "add", "{\"n\": 1}").truncated()).isTrue();
        assertThat(episode.step(new Action("Done"))).isEqualTo(Outcome.TERMINATED);
        assertThat(episode.finish()).isEqualTo(Map.of("Counter", 12.0));
    }

    @Test
    void aToolShowsNoSecretButKeepsItsData() throws IOException {
        Episode episode = counter(true, 60).open(PROBLEM, GROUP, 0);
        run(episode, "os.environ.update(SEARCH_KEY='honey+comb=', SORT_KEY='price', API_KEY='0123456789abcdef')");

        assertThat(run(episode, "int('honey+comb= in /find?key=honey%2Bcomb%3D')"))
                .contains("*** in /find?key=***")
                .doesNotContain("honey");
        assertThat(run(episode, "'Error: honey+comb= is refused'")).isEqualTo("Error: *** is refused");
        assertThat(run(episode, "'Error: none has honey+comb='")).isEqualTo("Error: none has ***");
        assertThat(run(episode, "{'error': None, 'owner': 'honey+comb='}")).contains("honey+comb=");
        assertThat(run(episode, "['price at /find?key=0123456789abcdef']")).isEqualTo("['price at /find?key=***']");
    }

    @Test
    void episodesRunConcurrentlyWithTheirOwnRandomNumbersAndAGroupResetsAlike() throws IOException {
        Environment environment = counter(true, 60);
        ExecutorService pool = Background.pool("test", 4);
        List<Episode> episodes = IntStream.of(0, 1, 2, 0)
                .mapToObj(sample -> environment.open(PROBLEM, GROUP, sample))
                .toList();

        List<String> draws = episodes.stream()
                .map(episode -> CompletableFuture.supplyAsync(
                        () -> run(episode, "[(randrange(10**9), barrier.wait(300))[0] for _ in range(3)]"), pool))
                .toList()
                .stream()
                .map(CompletableFuture::join)
                .toList();

        assertThat(draws.subList(0, 3)).doesNotHaveDuplicates().allMatch(draw -> draw.startsWith("["));
        assertThat(draws.get(3)).isEqualTo(draws.get(0));
        assertThat(episodes)
                .extracting(Episode::opening)
                .containsOnly(episodes.get(0).opening());
        assertThat(environment.open(PROBLEM, new Seed(8), 0).opening())
                .isNotEqualTo(episodes.get(0).opening());
    }

    @Test
    void aHangingCallShowsWhereItHangsAndFailsOnlyItsEpisode() throws Exception {
        ShortLimit.test(seconds -> {
            Environment environment = counter(true, seconds);
            Episode other = environment.open(PROBLEM, GROUP, 0);
            String process = run(other, "os.getpid()");

            assertThatThrownBy(() -> run(environment.open(PROBLEM, GROUP, 1), "time.sleep(600)"))
                    .hasMessageContaining(
                            "mine.py failed: the call of run took longer than %d s (timeout-seconds)", seconds)
                    .hasMessageContaining("in run\n    return eval(code)");
            assertThat(run(other, "os.getpid()")).isEqualTo(process);
        });
    }

    @Test
    void aDeadWorkerFailsOnlyTheCauseAndEpisodesThatCannotBeRestored() throws IOException {
        Environment environment = counter(true, 60);
        Episode restorable = environment.open(PROBLEM, GROUP, 0);
        Episode unrepeatable = environment.open(PROBLEM, GROUP, 1);
        add(restorable, 3);
        run(unrepeatable, "os.getpid()");

        assertThatThrownBy(() -> run(environment.open(PROBLEM, GROUP, 2), "os._exit(9)"))
                .hasMessageEndingWith("failed: its process ended with exit code 9 during the call of run");
        assertThat(add(restorable, 1)).isEqualTo("14");
        assertThatThrownBy(() -> add(unrepeatable, 1))
                .hasMessageEndingWith("cannot be restored because the call of run now has another result");
    }

    @Test
    void codeThatNeedsTheMainThreadNamesTheKeyThatProvidesIt() throws IOException {
        String code = "signal.signal(signal.SIGALRM, signal.SIG_IGN) is None";

        assertThatThrownBy(() -> run(counter(true, 60).open(PROBLEM, GROUP, 0), code))
                .hasMessageEndingWith("(set the environment's key threads to false)");
        assertThat(run(counter(false, 60).open(PROBLEM, GROUP, 0), code)).isEqualTo("False");
    }

    @Test
    void rewardFunctionsReadLiveInstancesWhichAreThenReused() throws IOException {
        Environment counter = counter(true, 60);
        TrlReward counts = new TrlReward(
                folder.resolve("mine.py").toString(),
                "counts",
                "",
                60,
                TrlReward.Messages.TEXT,
                TrlReward.Location.EXECUTORS);
        Reward reward = counts.bind(program(counts), TrainerState.NONE);
        Environment environment = PythonEnvironment.withRewards(counter, Map.of("counts", reward), Set.of());
        List<Episode> episodes = Stream.of(2, 3)
                .map(n -> {
                    try (Episode episode = environment.open(PROBLEM, GROUP, n)) {
                        add(episode, n);
                        episode.finish();
                        return episode;
                    }
                })
                .toList();
        Group group = Examples.group(PROBLEM, "a", "b");

        List<Map<String, String>> extras = environment.annotate(group, episodes);
        Group annotated = group.with(IntStream.range(0, 2)
                .mapToObj(i -> extras.get(i).entrySet().stream()
                        .map(entry -> group.completions().get(i).with(entry.getKey(), entry.getValue()))
                        .findFirst()
                        .orElseThrow())
                .toList());

        assertThat(run(environment.open(PROBLEM, GROUP, 0), "next(created)")).isEqualTo("2");
        WorkerProgram.stopAll(RUN);
        assertThat(reward.score(annotated, Examples.CONTEXT).values()).containsExactly(2, 3);
        assertThatThrownBy(() -> reward.score(group, Examples.CONTEXT))
                .hasMessageContaining("its parameter 'environments' needs an environment with a factory");
    }

    @Test
    void aRowSelectsAGymEnvironmentWithFourOrFiveResults() throws IOException {
        Environment environment =
                bound(new GymEnvironment(file("""
            import os; os.environ["GAME_KEY"] = "0123456789ABCDEF"
            class New:
                def reset(self, *, seed=None, options=None): return f"{seed >= 0} {options['start'] + 1}", {}
                def step(self, action): return action.upper(), 2, False, True, {}
            class Old:
                def seed(self, seed): self.score = 0
                def reset(self): return "old"
                def step(self, action):
                    self.score += 3
                    return action, self.score, self.score > 3, {}
            games = {"new": New, "old": Old}
            """), "games", GymEnvironment.Cumulative.TRUE, false, 0, "", 60));
        Episode modern = environment.open(routed("new"), GROUP, 0);
        Episode old = environment.open(routed("old"), GROUP, 0);
        old.step(new Action("a"));

        assertThat(modern.opening().json())
                .isEqualTo("{\"messages\":[{\"role\":\"user\",\"content\":\"Play\\n\\nTrue 2\"}]}");
        assertThat(modern.step(new Action("<think>x</think> go 0123456789abcdef\n")))
                .isEqualTo(new Outcome(List.of(Observation.user("GO ***")), Map.of("reward", 2.0), false, true));
        assertThat(old.step(new Action("b")))
                .isEqualTo(new Outcome(List.of(Observation.user("b")), Map.of("reward", 3.0), true, false));
        assertThatThrownBy(() -> environment.open(routed("other"), GROUP, 0))
                .hasMessageEndingWith("the row's environment is 'other', but must be one of ['new', 'old']");
        Problem typed =
                new Problem("t", "Play", "", Map.of(ReservedExtra.ROW, "{\"values\":{\"environment\":\"odl\"}}"));
        Problem unnamed = new Problem("u", "Play", "", Map.of());
        Stream<Problem> rows =
                Stream.of(routed("new"), routed("other"), routed("old"), routed("other"), typed, unnamed);
        assertThat(PythonEnvironment.withUnknownFactory(environment, rows))
                .containsExactly(routed("other"), typed, unnamed);
    }

    @Test
    void theRunningScoreOfTextWorldIsPaidOnce() throws IOException {
        String code = file("""
            import sys, types
            sys.modules["textworld"] = types.ModuleType("textworld")
            class Own:
                def reset(self):
                    self.score = 0
                    return "Start"
                def step(self, action):
                    self.score += action == "take"
                    return action, self.score, False, {}
            class Game(Own):
                def step(self, action): return super().step(action)
                step.__module__ = "textworld.gym.envs.textworld"
            class Wrapped:
                def reset(self):
                    self.env, self.paid = Game(), 0
                    return self.env.reset()
                def step(self, action): return self.env.step(action)
            class Increases(Wrapped):
                def step(self, action):
                    before, self.paid = self.paid, self.env.step(action)[1]
                    return action, self.paid - before, False, {}
            class Checked(Wrapped):
                def step(self, action): return self.env.step(action) if action == "take" else ("No", 0, False, {})
            games = {"game": Game, "wrapped": Wrapped, "checked": Checked, "increases": Increases, "own": Own}
            """);
        Environment usual = bound(new GymEnvironment(code, "games", GymEnvironment.Cumulative.AUTO, false, 1, "", 60));
        Environment stated =
                bound(new GymEnvironment(code, "games", GymEnvironment.Cumulative.FALSE, false, 1, "", 60));

        for (String name : List.of("game", "game", "wrapped", "checked", "increases")) {
            assertThat(turnRewards(usual, name)).as(name).containsExactly(1.0, 0.0, 1.0, 0.0);
        }
        assertThat(turnRewards(usual, "own")).containsExactly(1.0, 1.0, 2.0, 2.0);
        assertThat(turnRewards(stated, "game")).containsExactly(1.0, 1.0, 2.0, 2.0);
    }

    private static List<Double> turnRewards(Environment environment, String name) {
        try (Episode episode = environment.open(routed(name), GROUP, 0)) {
            return Stream.of("take", "wait", "take", "wait")
                    .flatMap(action -> episode.step(new Action(action)).rewards().values().stream())
                    .toList();
        }
    }

    private static Problem routed(String name) {
        String columns = "{\"environment\": \"%s\", \"start\": 1}".formatted(name);
        return new Problem("p", "Play", "", Map.of(ReservedExtra.COLUMNS, columns));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '~', textBlock = """
        pass ~ Broken has no method reset
        reset = lambda self: 1\\n def close(self): pass ~ the tool close cannot be described: it has no docstring; start its name with _
        reset = lambda self: 1\\n def go(self, x): "Goes." ~ its parameter 'x' has no type hint
        reset = lambda self: 1\\n def __init__(self): [][0] ~ IndexError: list index out of range (mine.py line 3)
        reset = lambda self: 1 ~ Invalid reward: environment (the environment Broken of
        """)
    void aMistakeInTheDefinitionIsFoundBeforeAnyEpisode(String body, String message) throws IOException {
        String file = file("class Broken:\n " + body.replace("\\n", "\n"));
        Environment environment = PythonEnvironment.withRewards(
                bound(new TrlEnvironment(file, List.of(), "Broken", 0, IN_ORDER, true, 1, "", 60)),
                Map.of("environment", new EnvironmentReward("")),
                Set.of());

        assertThatThrownBy(environment::prepare).hasMessageContaining(message);
    }

    @Test
    void anExceptionInResetOrGetRewardShowsTheUsersTracebackWithoutARun() throws IOException {
        Environment unbound = new TrlEnvironment(file(COUNTER), List.of(), "Counter", 0, IN_ORDER, true, 1, "", 60);
        Episode episode = unbound.open(PROBLEM, GROUP, 0);
        run(episode, "delattr(self, 'count')");
        Problem text = new Problem("p", "Count", "", Map.of("start", "ten"));

        assertThatThrownBy(() -> unbound.open(text, GROUP, 0))
                .hasMessageContaining("failed: TypeError: ")
                .hasMessageContaining(
                        "(most recent call last):\n  File \"%s\", line 12, in reset", folder.resolve("mine.py"));
        assertThatThrownBy(episode::finish)
                .hasMessageContaining(
                        "(most recent call last):\n  File \"%s\", line 32, in get_reward", folder.resolve("mine.py"));
    }
}
