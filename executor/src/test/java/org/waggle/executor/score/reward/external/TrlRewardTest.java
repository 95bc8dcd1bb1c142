package org.waggle.executor.score.reward.external;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.data.Group;
import org.waggle.common.data.Problem;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.Components;
import org.waggle.common.recipe.FailedReward;
import org.waggle.common.recipe.Penalty;
import org.waggle.common.spi.Composer;
import org.waggle.common.spi.Evaluator;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.Verifier.UnfinishedReasoning;
import org.waggle.executor.Examples;
import org.waggle.executor.call.guard.Guarded;
import org.waggle.executor.call.python.PythonCode;
import org.waggle.executor.call.python.WorkerProgram;
import org.waggle.executor.score.ChannelWorker;
import org.waggle.executor.score.EvaluationWorker;
import org.waggle.executor.score.ScoreWorker;
import org.waggle.executor.score.composer.Gated;
import org.waggle.executor.score.composer.WeightedSum;
import org.waggle.executor.score.evaluator.Greedy;
import org.waggle.executor.score.reward.Inverted;
import org.waggle.executor.score.reward.math.MathAnswer;

@Tag("slow")
class TrlRewardTest {
    private static final Problem SUM = new Problem("p", "1+1=", "2", Map.of());

    @TempDir
    private Path folder;

    private TrlReward written(String source) throws IOException {
        return new TrlReward(
                Files.writeString(folder.resolve("mine.py"), source).toString(),
                "reward",
                "",
                60,
                TrlReward.Messages.TEXT,
                TrlReward.Location.EXECUTORS);
    }

    private static ChannelWorker channels(Map<String, Reward> rewards) {
        return new ChannelWorker(new TreeMap<>(rewards), 300, FailedReward.STOP, Examples.CONTEXT);
    }

    private static ScoredGroup scored(Map<String, Reward> rewards, Problem problem, String... texts) {
        Composer sum = new WeightedSum(Map.of("f", 2.0, "math", 1.0));
        return new ScoreWorker(channels(rewards), new Guarded<>("sum", sum, 300)).score(Examples.group(problem, texts));
    }

    private TrlReward digitsOnly() throws IOException {
        return written("reward = lambda completions: [int(c) if c.isdigit() else None for c in completions]");
    }

    @Test
    void noneAddsNothingToTheSumAndIsLeftOutOfItsChannel() throws IOException {
        ScoredGroup scored = scored(
                Map.of("f", digitsOnly(), "math", new MathAnswer(UnfinishedReasoning.ZERO)), SUM, "2", "3", "It is 2");

        assertThat(scored.rewards()).containsExactly(5, 6, 1);
        assertThat(scored.summary().sample(2).channels()).containsEntry("f", Double.NaN);
    }

    @Test
    void mathIsSkippedWithoutAnAnswerAndACompletionWithoutAnyRewardIsDropped() throws IOException {
        Problem open = new Problem("p", "Pick a number.", "", Map.of());

        ScoredGroup scored =
                scored(Map.of("f", digitsOnly(), "math", new MathAnswer(UnfinishedReasoning.ZERO)), open, "3", "no");

        assertThat(scored.rewards()).containsExactly(6, Double.NaN);
        assertThat(scored.group().completions().get(1).extra())
                .containsEntry(ScoredGroup.FAILURE, "No reward applies: f, math returned None");
        assertThatThrownBy(() -> scored(Map.of("math", new MathAnswer(UnfinishedReasoning.ZERO)), open, "3"))
                .hasMessageStartingWith("Missing value: answer of problem p");
    }

    @Test
    void anEvaluationLeavesOutNoneWithoutCountingAFailure() throws IOException {
        Evaluator greedy = new Greedy(1, "f", 1, 8, List.of());
        EvaluationWorker worker =
                new EvaluationWorker(new Guarded<>("greedy", greedy, 300), channels(Map.of("f", digitsOnly())));

        EvaluationWorker.Measured measured =
                worker.evaluate(List.of(Examples.group(SUM, "4", "no"))).get(0).measured();

        assertThat(measured.metrics()).containsEntry("mean-score", 4.0);
        assertThat(measured.dropped()).isZero();
    }

    @Test
    void aGateThatDoesNotApplyIsOpen() throws IOException {
        ChannelWorker channels = channels(Map.of("f", digitsOnly(), "math", new MathAnswer(UnfinishedReasoning.ZERO)));
        Composer sum = new WeightedSum(Map.of("f", 0.0, "math", 1.0));

        Composer gated = new Gated("f", 5, Penalty.of(0), sum);
        assertThat(new ScoreWorker(channels, new Guarded<>("gate", gated, 300))
                        .score(Examples.group(SUM, "2", "It is 2"))
                        .rewards())
                .containsExactly(0, 1);
    }

    @Test
    void loggedValuesReachTheSummaryAndCannotOverwriteReservedColumns() throws IOException {
        TrlReward reward = written("""
                async def reward(log_metric, log_extra):
                    log_metric("m", 1)
                    log_metric("m", 4)
                    log_extra("parsed", [None, [1, 2]])
                    log_extra("gradient_norm", ["a", "b"])
                    return [None, True]
                """);

        ScoredGroup scored = scored(Map.of("f", reward), SUM, "a", "b");

        assertThat(scored.summary().logged().means()).isEqualTo(Map.of("m", 2.5));
        assertThat(scored.group().completions().get(1).extra())
                .isEqualTo(Map.of("parsed", "[1, 2]", "f.gradient_norm", "b"));
    }

    @Test
    void anAsyncFunctionScoresGroupsConcurrentlyAndTheirOrderIsKept() throws IOException {
        TrlReward reward = written("""
                import asyncio, collections
                done = collections.defaultdict(asyncio.Event)

                async def reward(completions):
                    number = int(completions[0])
                    if number < 3:
                        await asyncio.wait_for(done[number + 1].wait(), 300)
                    done[number].set()
                    return [number]
                """);
        ScoreWorker worker = new ScoreWorker(
                channels(Map.of("f", reward)), new Guarded<>("sum", new WeightedSum(Map.of("f", 1.0)), 300));

        List<ScoredGroup> scored = worker.score(
                Stream.of("1", "2", "3").map(text -> Examples.group(SUM, text)).toList());

        assertThat(scored).extracting(group -> group.rewards()[0]).containsExactly(1.0, 2.0, 3.0);
    }

    @Test
    void anExceptionShowsOnlyTheUsersFrames() throws IOException {
        TrlReward reward = written("""
                def ratio(text):
                    return 1 / len(text)

                async def reward(completions):
                    return [ratio(completions[0])]
                """);

        assertThatThrownBy(() -> scored(Map.of("f", reward), SUM, ""))
                .hasMessageStartingWith(
                        "The %s failed: ZeroDivisionError: division by zero (mine.py line 2) (reward f; ", reward)
                .hasMessageContaining("(most recent call last):\n  File \"%s\", line 5, in reward", reward.file())
                .hasMessageContaining("return 1 / len(text)")
                .hasMessageEndingWith("\nZeroDivisionError: division by zero");
    }

    @Test
    void detailsBesideTheScoresAreIgnored() throws IOException {
        TrlReward reward = written("def reward(**k): return [1, 2], {'sizes': [3, 4]}");

        assertThat(reward.score(Examples.group(SUM, "a", "b"), Examples.CONTEXT).values())
                .containsExactly(1, 2);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '~', textBlock = """
            def reward(**k): return [1] ~ it returned 1 rewards for 2 completions
            def reward(**k): return 1.0 ~ it returned 1.0, but must return a list with one reward for each completion
            def reward(**k): return ["1", 2] ~ it returned '1' as a reward, which must be a number or None
            def reward(**k): return [type("A", (float,), {"shape": (2,)})(), 2] ~ it returned 0.0 as a reward, which must be
            def reward(**k): return [1e999, 2] ~ Infinity (must be finite
            def reward(level, **k): pass ~ its parameter 'level' is not a column of the data; available: answer, completion_ids
            def reward(log_extra): log_extra("x", [1]); return [1, 2] ~ it passed 1 values to log_extra('x') for 2 completions
            def reward(: ~ SyntaxError
            a, b = lambda: 1, lambda: 2 ~ module 'mine' has no attribute 'reward'; its functions: a, b; select one
            import absent_package ~ No module named 'absent_package' (mine.py line 1); install it for
            import os; os._exit(3) ~ its process ended with exit code 3
            import os; os.kill(os.getpid(), 9) ~ exit code 137 (killed, usually for lack of memory
            """)
    void aMistakeGetsOneMessage(String source, String message) throws IOException {
        TrlReward reward = written(source);

        assertThatThrownBy(() -> scored(Map.of("f", reward), SUM, "a", "b"))
                .isInstanceOf(RunException.class)
                .hasMessageContaining(message);
    }

    @Test
    void aWrappedFunctionRunsFromItsArchiveInOneWorkerUntilTheRunEnds() throws IOException {
        Path module = Files.writeString(folder.resolve("counter.py"), "import itertools; calls = itertools.count()");
        TrlReward reward = written(
                "import counter; reward = lambda trainer_state: [trainer_state.global_step + next(counter.calls)]");
        PythonCode code = PythonCode.read(reward.file());
        Files.writeString(module, "raise ValueError");
        assertThat(code.hasSameCode(PythonCode.read(reward.file()))).isFalse();
        Files.delete(Path.of(reward.file()));
        WorkerProgram program = new WorkerProgram("run", reward.file(), "", () -> code);
        Reward bound = (Reward) Components.replace(
                new Inverted(reward), TrlReward.class, trl -> trl.bind(program, new TrainerState(10, 20, 0, 1)));
        Supplier<double[]> call =
                () -> bound.score(Examples.group(SUM, "a"), Examples.CONTEXT).values();

        assertThat(call.get()).containsExactly(-9);
        assertThat(call.get()).containsExactly(-10);
        WorkerProgram.stopAll("run");
        assertThat(call.get()).containsExactly(-9);
    }

    @Test
    void randomNumbersRepeatWhenACallIsRetried() throws IOException {
        TrlReward reward = written("import random; reward = lambda: [random.random()]");
        Group group = Examples.group(SUM, "a");

        assertThat(reward.score(group, Examples.CONTEXT).values())
                .isEqualTo(reward.score(group, Examples.CONTEXT).values())
                .isNotEqualTo(
                        reward.score(group, Examples.CONTEXT.with(new Seed(99))).values());
    }

    @Test
    void missingAndDamagedCodeIsRefused() throws IOException {
        byte[] archive = PythonCode.read(digitsOnly().file()).archive();
        Path foreign = Files.write(folder.resolve("f.pkl"), new byte[] {(byte) 0x80, 5});

        assertThatThrownBy(() -> PythonCode.read(folder + "/absent.py"))
                .hasMessageEndingWith("absent.py: no such file");
        assertThatThrownBy(() -> PythonCode.read(foreign.toString()))
                .hasMessageContaining("it was not written by Waggle");
        assertThatThrownBy(() -> PythonCode.checked(Arrays.copyOf(archive, 100), "f.zip"))
                .hasMessageStartingWith("Cannot read f.zip: it is corrupt");
        assertThatThrownBy(
                        () -> new TrlReward("f.txt", "f", "", 1, TrlReward.Messages.TEXT, TrlReward.Location.EXECUTORS))
                .hasMessage("Invalid file: f.txt (must be a .py file)");
    }

    @Test
    void aPickleOfAnotherPythonVersionIsNotLoaded() throws IOException {
        Path file = Files.writeString(folder.resolve("f.pkl"), "{\"version\": \"2.7\", \"roots\": []}\npickle");

        assertThatThrownBy(() -> scored(
                        Map.of(
                                "f",
                                new TrlReward(
                                        file.toString(),
                                        "f",
                                        "",
                                        60,
                                        TrlReward.Messages.TEXT,
                                        TrlReward.Location.EXECUTORS)),
                        SUM,
                        "a"))
                .hasMessageContaining("it was pickled by Python 2.7, but")
                .hasMessageContaining("set PYSPARK_PYTHON");
    }
}
