package org.waggle.executor.score.environment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.waggle.executor.score.environment.TrlEnvironment.AsyncCalls.IN_ORDER;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.data.Action;
import org.waggle.common.data.Observation;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.ToolCall;
import org.waggle.common.spi.Environment;
import org.waggle.common.spi.Episode;
import org.waggle.executor.Examples;
import org.waggle.executor.ShortLimit;
import org.waggle.executor.call.guard.Background;
import org.waggle.executor.call.python.PythonCode;
import org.waggle.executor.call.python.WorkerMessages;
import org.waggle.executor.call.python.WorkerProgram;
import org.waggle.executor.score.reward.external.TrainerState;
import org.waggle.executor.score.reward.external.TrlReward;

@Tag("slow")
class WorkerPoolTest {
    private static final String RUN = "worker-pool-test";
    private static final Problem PROBLEM = new Problem("p", "Go", "", Map.of());
    private static final String TOOLS = """
        import asyncio, contextlib, dataclasses, dataclasses, enum, io, os, pathlib, signal, sqlite3, threading, time
        here = pathlib.Path(__file__).parent
        arrived = []

        def meet(count):
            (here / f"{os.getpid()}.pid").touch()
            while len(list(here.glob("*.pid"))) < count:
                time.sleep(0.02)

        def python(code: str):
            '''Runs code.

            Args:
                code: The program.
            '''
            with contextlib.redirect_stdout(io.StringIO()) as printed:
                exec(code, dict(globals()))
            return printed.getvalue()

        async def gather(code: str):
            '''Waits for other calls.

            Args:
                code: Their number.
            '''
            if code == "exit":
                exit(3)
            arrived.append(1)
            while len(arrived) < int(code):
                await asyncio.sleep(0.01)
            return os.getpid()

        class Mood(enum.Enum):
            GOOD = 1

        @dataclasses.dataclass
        class Notes:
            cart: list = None

            def reset(self, **row):
                self.mood, self.database = Mood.GOOD, sqlite3.connect(":memory:")
                self.cart = self.alias = [1, 2, 3]
                self.database.execute("CREATE TABLE notes (n)")

            def note(self, code: str):
                '''Notes a number.

                Args:
                    code: The number.
                '''
                self.database.execute("INSERT INTO notes VALUES (?)", [int(code)])
                return os.getpid()

            def _total(self):
                return sum(n for n, in self.database.execute("SELECT n FROM notes"))

        def totals(environments, **others):
            for each in environments:
                assert isinstance(each, Notes) and type(each).__name__ == "Notes" and each.mood is Mood.GOOD
                assert not hasattr(each, "missing") and "mood" in vars(each)
                assert each.cart.pop() == 3 and each.cart == [1, 2] and each.alias == [1, 2]
                assert dataclasses.asdict(each) == {"cart": [1, 2]} and not dataclasses.is_dataclass(each.database)
                each.bonus = 100
            return [each._total() + each.bonus + sum(n for n, in each.database.execute("SELECT n FROM notes"))
                    for each in environments]
        """;

    @TempDir
    private Path folder;

    @AfterEach
    void stopWorkers() {
        WorkerProgram.stopAll(RUN);
    }

    private WorkerProgram program(String source) throws IOException {
        String file = Files.writeString(folder.resolve("mine.py"), source).toString();
        return new WorkerProgram(RUN, file, "", () -> PythonCode.read(file));
    }

    private static Environment tools(WorkerProgram program, int workers, int timeoutSeconds, String... names) {
        return new TrlEnvironment(program.file(), List.of(names), "", 0, IN_ORDER, false, workers, "", timeoutSeconds)
                .bind(program);
    }

    private static List<Episode> opened(Environment environment, int count) {
        return IntStream.range(0, count)
                .mapToObj(sample -> environment.open(PROBLEM, new Seed(1), sample))
                .toList();
    }

    private static Observation observe(Episode episode, String tool, String code) {
        String arguments =
                JsonNodeFactory.instance.objectNode().put("code", code).toString();
        return episode.step(new Action("", List.of(new ToolCall(tool, arguments))))
                .observations()
                .get(0);
    }

    private static String python(Episode episode, String code) {
        return observe(episode, "python", code).content();
    }

    private static List<String> together(int count, IntFunction<String> call) {
        ExecutorService pool = Background.pool("test", count);
        return IntStream.range(0, count)
                .mapToObj(i -> CompletableFuture.supplyAsync(() -> call.apply(i), pool))
                .toList()
                .stream()
                .map(CompletableFuture::join)
                .toList();
    }

    @Test
    void episodesWaitAtTheSameTimeAndEachCapturesItsOwnOutput() throws IOException {
        List<Episode> episodes = opened(tools(program(TOOLS), 0, 60, "python"), 8);

        List<String> printed =
                together(8, i -> python(episodes.get(i), "print(%d); meet(8); print(%d)".formatted(i, i)));

        assertThat(printed)
                .isEqualTo(
                        IntStream.range(0, 8).mapToObj(i -> i + "\n" + i + "\n").toList());
    }

    @Test
    void episodesThatShareAWorkerTakeTurnsAndWaitingIsNotTimed() throws Exception {
        ShortLimit.test(seconds -> {
            List<Episode> episodes = opened(tools(program(TOOLS), 1, seconds, "python"), 5);

            List<String> printed =
                    together(5, i -> python(episodes.get(i), "time.sleep(%d / 3); print(%d)".formatted(seconds, i)));

            assertThat(printed).containsExactly("0\n", "1\n", "2\n", "3\n", "4\n");
        });
    }

    @Test
    void signalsEventLoopsAndExitWorkInEveryWorkerAndLeaveNothingBehind() throws IOException {
        for (Episode episode : opened(tools(program(TOOLS), 2, 60, "python", "gather"), 2)) {
            String alarm = "signal.signal(signal.SIGALRM, signal.default_int_handler); signal.setitimer(0, 0.01)";
            assertThat(python(episode, alarm + "; time.sleep(50)")).isEqualTo("{'error': 'KeyboardInterrupt()'}");
            assertThat(python(episode, "signal.alarm(50); asyncio.run(asyncio.sleep(0)); exit()"))
                    .isEqualTo("{'error': 'SystemExit(None)'}");
            assertThat(python(episode, "print(asyncio.get_event_loop().run_until_complete(asyncio.sleep(0, 7)))"))
                    .isEqualTo("7\n");
            assertThat(python(
                            episode,
                            "print(signal.alarm(0)); print(open(os.devnull).read() + __import__('sys').stdin.read())"))
                    .isEqualTo("0\n\n");
            assertThat(observe(episode, "gather", "exit"))
                    .isEqualTo(Observation.error("gather", "{'error': 'SystemExit(3)'}"));
        }
    }

    @Test
    void asyncToolsOverlapInOneProcess() throws IOException {
        List<Episode> episodes = opened(tools(program(TOOLS), 0, 60, "gather"), 4);

        List<String> processes =
                together(4, i -> observe(episodes.get(i), "gather", "4").content());

        assertThat(processes).containsOnly(processes.get(0));
    }

    @Test
    void aForkedWorkerSurvivesATimeoutAndIsReplacedAfterACrash() throws Exception {
        ShortLimit.test(seconds -> {
            Environment environment = tools(program(TOOLS), 2, seconds, "python");
            List<Episode> episodes = opened(environment, 6);
            String process = python(episodes.get(1), "print(os.getpid())");

            assertThatThrownBy(() -> python(episodes.get(1), "time.sleep(600)"))
                    .hasMessageContaining(
                            "took longer than %d s (timeout-seconds)\nTraceback (most recent call last):\n"
                                    + "  File \"%s\", line 17, in python",
                            seconds, folder.resolve("mine.py"));
            assertThat(python(episodes.get(3), "print(os.getpid())")).isEqualTo(process);
            assertThatThrownBy(() -> python(episodes.get(3), "os._exit(9)"))
                    .hasMessageEndingWith("its process ended with exit code 9 during the call of python");
            assertThat(python(episodes.get(5), "print(1)")).isEqualTo("1\n");
        });
    }

    @Test
    void codeThatOnlyOneProcessCanLoadRunsInThatOne() throws IOException {
        List<Episode> episodes = opened(tools(program(TOOLS + "open(here / 'lock', 'x')"), 0, 60, "python"), 3);

        assertThat(episodes.stream()
                        .map(episode -> python(episode, "print(os.getpid())"))
                        .distinct())
                .hasSize(1);
    }

    @Test
    void codeThatHasInitializedCudaGetsOneWorker() throws IOException {
        String cuda =
                "import sys, types; sys.modules['torch.cuda'] = types.SimpleNamespace(is_initialized=lambda: True)";
        List<Episode> episodes = opened(tools(program(TOOLS + cuda), 0, 60, "python"), 2);

        assertThat(episodes.stream()
                        .map(episode -> python(episode, "print(os.getpid())"))
                        .distinct())
                .hasSize(1);
    }

    @Test
    void expensiveWorkersAreFewer() {
        long memory =
                ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();

        assertThat(new WorkerCost(1, 0).affordable()).isEqualTo(64);
        assertThat(new WorkerCost(1, 0).plus(memory / 44).affordable()).isEqualTo(5);
        assertThat(new WorkerCost(1, 2.5 * Runtime.getRuntime().availableProcessors()).affordable())
                .isEqualTo(4);
        assertThat(new WorkerCost(memory, 0).affordable()).isEqualTo(2);
    }

    @Test
    void aHugeResultOrErrorIsCutInTheWorker() throws IOException {
        Episode episode = opened(tools(program(TOOLS), 0, 60, "python"), 1).get(0);

        assertThat(List.of(python(episode, "print('x' * 10**7)"), python(episode, "raise OSError('x' * 10**7)")))
                .allMatch(text -> text.length() < 1_100_000 && text.endsWith("x\n[truncated]"));
    }

    @Test
    void aHugeListWithAShortReprIsObservedAsItsText() throws IOException {
        String pages = """
            class Page:
                def __init__(self, size):
                    self.text = "z" * size

                def __repr__(self):
                    return "Page"

            def pages(code: str):
                '''Returns pages.

                Args:
                    code: Their size.
                '''
                return [Page(int(code))]
            """;
        Episode episode = opened(tools(program(pages), 1, 60, "pages"), 1).get(0);

        assertThat(observe(episode, "pages", "30000000").content()).isEqualTo("[Page]");
    }

    @Test
    void aRewardFunctionUsesTheInstancesOfAllWorkers() throws IOException {
        WorkerProgram program = program(TOOLS);
        Environment environment = PythonEnvironment.withRewards(
                new TrlEnvironment(program.file(), List.of(), "Notes", 0, IN_ORDER, false, 0, "", 60).bind(program),
                Map.of(
                        "totals",
                        new TrlReward(
                                        program.file(),
                                        "totals",
                                        "",
                                        60,
                                        TrlReward.Messages.TEXT,
                                        TrlReward.Location.EXECUTORS)
                                .bind(program, TrainerState.NONE)),
                Set.of());
        List<Episode> episodes = opened(environment, 3);
        List<String> processes = together(
                3, i -> observe(episodes.get(i), "note", String.valueOf(i + 1)).content());
        episodes.forEach(Episode::finish);
        episodes.forEach(Episode::close);

        List<Map<String, String>> extras = environment.annotate(Examples.group(PROBLEM, "a", "b", "c"), episodes);

        assertThat(processes).doesNotHaveDuplicates();
        assertThat(extras)
                .map(extra -> WorkerMessages.json(
                                "test", extra.values().iterator().next())
                        .path("score")
                        .asInt())
                .containsExactly(102, 104, 106);
    }
}
