package org.waggle.executor.score.environment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.waggle.executor.score.environment.TrlEnvironment.AsyncCalls.IN_ORDER;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.data.Action;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.ToolCall;
import org.waggle.common.spi.Environment;
import org.waggle.common.spi.Episode;
import org.waggle.executor.Examples;
import org.waggle.executor.call.python.PythonCode;
import org.waggle.executor.call.python.WorkerMessages;
import org.waggle.executor.call.python.WorkerProgram;
import org.waggle.executor.score.reward.external.FunctionReward;
import org.waggle.executor.score.reward.external.PythonReward;
import org.waggle.executor.score.reward.external.TrainerState;
import org.waggle.executor.score.reward.external.TrlReward;

/** A reward function reads what the tools of the same file have recorded in its variables. */
@Tag("slow")
class SharedVariablesTest {
    private static final String RUN = "shared-variables-test";
    private static final Problem PROBLEM = new Problem("p", "Go", "", Map.of());
    private static final String SHOP = """
        import os
        DONE, closed = {}, 0

        def close():
            '''Closes a ticket.'''
            global closed
            closed += 1
            DONE[closed] = True
            return os.getpid()

        class Shop:
            def reset(self, **row):
                pass

            def close(self):
                '''Closes a ticket.'''
                return close()

        def done(completions, **others):
            return [len(DONE)] * len(completions)

        def counted(completions, **others):
            return [closed] * len(completions)

        def free(completions, **others):
            return [len(os.sep)] * len(completions)
        """;

    @TempDir
    private Path folder;

    @AfterEach
    void stopWorkers() {
        WorkerProgram.stopAll(RUN);
    }

    private Environment shop(String factory, String type, String function, int workers) throws IOException {
        String file = Files.writeString(folder.resolve("shop.py"), SHOP).toString();
        WorkerProgram program = new WorkerProgram(RUN, file, "", () -> PythonCode.read(file));
        List<String> tools = factory.isEmpty() ? List.of("close") : List.of();
        FunctionReward reward = type.equals("python")
                ? new PythonReward(file, function, "", 60)
                : new TrlReward(file, function, "", 60, TrlReward.Messages.TEXT, TrlReward.Location.EXECUTORS);
        return PythonEnvironment.withRewards(
                new TrlEnvironment(file, tools, factory, 0, IN_ORDER, false, workers, "", 60).bind(program),
                Map.of(function, reward.bind(program, TrainerState.NONE)),
                Set.of());
    }

    private static List<Episode> opened(Environment environment) {
        return List.of(environment.open(PROBLEM, new Seed(1), 0), environment.open(PROBLEM, new Seed(1), 1));
    }

    /** Plays an episode, and returns the id of its process. */
    private static String played(Episode episode) {
        String process = episode.step(new Action("", List.of(new ToolCall("close", "{}"))))
                .observations()
                .get(0)
                .content();
        episode.finish();
        episode.close();
        return process;
    }

    @Test
    void toolsThatWriteToAFixedFileRunInOneWorker() throws IOException {
        Files.writeString(folder.resolve("desk.py"), """
            import threading

            def close():
                '''Closes a ticket.'''
                with open(r"%s", "w") as draft:
                    draft.write("done")
                return threading.main_thread().native_id
            """.formatted(folder.resolve("draft")));
        String file = folder.resolve("desk.py").toString();
        Environment desk = new TrlEnvironment(file, List.of("close"), "", 0, IN_ORDER, false, 0, "", 60)
                .bind(new WorkerProgram(RUN, file, "", () -> PythonCode.read(file)));

        assertThat(opened(desk).stream().map(SharedVariablesTest::played).distinct())
                .singleElement()
                .asString()
                .matches("\\d+");
    }

    @ParameterizedTest
    @CsvSource({"'', trl, done", "'', trl, counted", "Shop, trl, done", "'', python, done", "Shop, python, done"})
    void theRewardSeesTheCallsOfAllEpisodes(String factory, String type, String function) throws IOException {
        Environment environment = shop(factory, type, function, 0);
        List<Episode> episodes = opened(environment);
        episodes.forEach(SharedVariablesTest::played);

        assertThat(environment.annotate(Examples.group(PROBLEM, "a", "b"), episodes))
                .map(extra -> WorkerMessages.json(
                                "test", extra.values().iterator().next())
                        .path("score")
                        .asInt())
                .containsExactly(2, 2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "Shop"})
    void toolsThatChangeAVariableRunInOneWorkerThoughNoRewardReadsIt(String factory) throws IOException {
        assertThat(opened(shop(factory, "trl", "free", 0)).stream()
                        .map(SharedVariablesTest::played)
                        .distinct())
                .singleElement()
                .asString()
                .matches("\\d+");
    }

    @Test
    void aStatedNumberKeepsSeveralWorkers() throws IOException {
        assertThat(opened(shop("", "trl", "done", 2)))
                .map(SharedVariablesTest::played)
                .doesNotHaveDuplicates();
    }
}
