package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.spark.sql.Row;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.driver.observe.metrics.MetricsLine;
import org.waggle.driver.observe.status.LatestAttempt;
import org.waggle.integration.Waggle.Outcome;

/** Runs the jobs of the exploration plugin through the command line, on the user's Python code. */
@ExtendWith(SharedSpark.class)
@Tag("slow")
class JobsIT {
    private static final String CODE = """
        import random
        from types import SimpleNamespace

        class make_env:
            action_space = SimpleNamespace(n=2)

            def reset(self, seed):
                self.x = 0.0
                return [self.x, 0.0], {}

            def step(self, action):
                self.x += action - random.random()
                return [self.x, random.random()], self.x, False, False, {"aux_reward": action}

        def objective(x, task):
            return -abs(x[0] - task / 5) + random.random() / 100
        """;

    private static final String ENVIRONMENT = "environment: {file: FILE, max-steps: 3}";
    private static final Map<String, String> JOBS = Map.of(
            "stax",
            ENVIRONMENT
                    + ", evolution: {evaluations: 24, population: 8}, emitters: {population: 1}, autoencoder: {epochs:"
                    + " 2}",
            "barfi",
            ENVIRONMENT + ", episodes: 5",
            "pr-lsvi",
            ENVIRONMENT + ", pairs: 3",
            "nap",
            "function: FILE, dimensions: 1, source-tasks: 3, target-tasks: 2, candidates: 6, budget: 2, regret: true,"
                    + " model: {width: 8, layers: 1}, training: {episodes: 17}");

    @TempDir
    Path folder;

    private String recipe(String type) throws IOException {
        Path code = Files.writeString(folder.resolve("mine.py"), CODE);
        String keys = Objects.requireNonNull(JOBS.get(type)).replace("FILE", code.toString());
        String yaml = "job: {type: %s, steps: 4, %s}\ncheckpoints: {every: 2, keep-last: 2}\n".formatted(type, keys);
        return Files.writeString(folder.resolve(type + ".yaml"), yaml).toString();
    }

    @Test
    void aRunResumesBitwiseOnOtherPartitionsAndWithoutItsOriginalCode() throws IOException {
        Map<String, List<Object>> whole = new TreeMap<>();
        for (String type : JOBS.keySet()) {
            RunFiles run = Waggle.trained(recipe(type), folder.resolve(type));
            whole.put(type, contents(run));
            run.deleteCheckpoint(4);
        }
        List<Row> calls = SharedSpark.session()
                .read()
                .parquet(folder.resolve("nap/evaluations").toString())
                .selectExpr("step", "purpose", "size(x)")
                .collectAsList();
        Files.delete(folder.resolve("mine.py"));

        assertThat(calls.stream().collect(Collectors.groupingBy(Row::toString, Collectors.counting())))
                .isEqualTo(Map.of("[1,source,1]", 18L, "[4,target,1]", 4L, "[4,regret,1]", 12L));
        for (String type : JOBS.keySet()) {
            Outcome resumed = Waggle.spark(
                    "local[1]", "train", "--resume", folder.resolve(type).toString());

            assertThat(resumed.out()).as(resumed.err()).startsWith("resuming after step 2");
            assertThat(contents(new RunFiles(folder.resolve(type)))).as(type).isEqualTo(whole.get(type));
        }
    }

    @Test
    void aFailingJobSavesItsLastFinishedStepAndResumesBitwise() throws IOException {
        String recipe = recipe("stax");
        RunFiles whole = Waggle.trained(recipe, folder.resolve("whole"));
        RunFiles run = new RunFiles(folder.resolve("failed"));
        Files.writeString(
                folder.resolve("mine.py"), CODE + """
            import os

            def reset(self, seed, original=make_env.reset):
                if os.path.exists("ROOT/evaluations/step=000003") and not os.path.exists("ROOT/repaired"):
                    raise OSError("the simulator is down")
                return original(self, seed)

            make_env.reset = reset
            """.replace("ROOT", run.root().toString()));

        Outcome failed = Waggle.spark(
                SharedSpark.MASTER, "train", recipe, "--run", run.root().toString());

        assertThat(failed.code()).isNotZero();
        assertThat(failed.out() + failed.err())
                .contains(
                        "the simulator is down",
                        "checkpoint after step 3 (resume with: ",
                        "train --resume " + run.root() + ")");
        assertThat(run.root().resolve("report.html")).exists();

        Files.createFile(run.root().resolve("repaired"));
        Outcome resumed =
                Waggle.spark(SharedSpark.MASTER, "train", "--resume", run.root().toString());

        assertThat(resumed.out()).as(resumed.err()).startsWith("resuming after step 3");
        assertThat(contents(run)).isEqualTo(contents(whole));

        Files.writeString(folder.resolve("mine.py"), CODE);
        String root = run.root().toString();
        assertThat(Waggle.spark(SharedSpark.MASTER, "train", "--resume", root).err())
                .contains("mine.py or a module that it imports has changed", "--resume auto");
        String[] restart = {"train", recipe, "--run", root, "--resume=auto"};
        assertThat(Waggle.spark(SharedSpark.MASTER, restart).err()).contains("has finished with other data or code");
        Path attempt = run.root().resolve(LatestAttempt.FILE);
        Files.writeString(attempt, Files.readString(attempt).replace("finished", "running"));
        Outcome restarted = Waggle.spark(SharedSpark.MASTER, restart);
        assertThat(restarted.code()).as(restarted.err()).isZero();
    }

    private static List<Object> contents(RunFiles run) throws IOException {
        List<Object> contents =
                new ArrayList<>(List.of(Files.readString(run.checkpoint(4).resolve("state.json"))));
        contents.add(
                ByteBuffer.wrap(Files.readAllBytes(run.root().resolve("evaluations/step=000004/part-00000.parquet"))));
        for (MetricsLine line : run.metrics()) {
            Map<String, Double> numbers = new TreeMap<>(line.numbers());
            numbers.remove("time/step");
            contents.add(numbers);
        }
        return contents;
    }

    @Test
    void armsAreComparedAndAnotherRecipeDoesNotResumeTheirRuns() throws IOException {
        String recipe = recipe("barfi");
        Path arms = Files.writeString(folder.resolve("arms.yaml"), """
            {name: mixes, seeds: [1], metric: policy/return, columns: [], arms: [
              {name: sum, recipe: barfi.yaml, set: [job.reward=sum, job.steps=1]},
              {name: barfi, recipe: barfi.yaml, set: [job.steps=1]}]}
            """);

        Outcome compared = Waggle.spark(
                SharedSpark.MASTER,
                "compare",
                arms.toString(),
                "--run",
                folder.resolve("out").toString());
        Outcome other = Waggle.run(
                "train",
                recipe,
                "--resume",
                "auto",
                "--run",
                folder.resolve("out/sum-seed-1").toString());

        assertThat(compared.out())
                .as(compared.err())
                .contains("difference to sum")
                .containsPattern("\\| barfi \\| 1 \\|.*\\| 5 \\|");
        assertThat(other.err()).contains("its recipe differs from the one given");
    }

    @Test
    void aComparisonNamesTheArmWhoseRecipeIsMissing() throws IOException {
        Files.writeString(folder.resolve("grid.yaml"), "job: {type: barfi, environment: {type: grid-world}, steps: 1}");
        Path arms = Files.writeString(folder.resolve("arms.yaml"), """
            {name: typo, seeds: [1], metric: policy/return, columns: [], arms: [
              {name: a, recipe: grid.yaml, set: []}, {name: b, recipe: gird.yaml, set: []}]}
            """);

        assertThat(Waggle.run("compare", arms.toString()).err())
                .contains("gird.yaml: there is no such file", "arms.b.recipe");
    }

    @Test
    void checkPrintsTheDefaultsAndLoadsTheCode() throws IOException {
        String recipe = recipe("nap");

        assertThat(Waggle.run("check", recipe).out())
                .startsWith("format: 1\nname: nap\n")
                .contains("    clip: 0.15\n");
        assertThat(Waggle.run("check", recipe, "--set", "job.function.function=f")
                        .err())
                .contains("has no attribute 'f'");
        assertThat(Waggle.run("check", recipe, "--set", "job.budget=6").err())
                .contains("Invalid candidates: 6 (must be > budget, 6)");
        assertThat(Waggle.run("train", recipe, "--steps", "3").err()).contains("use --set job.KEY=VALUE");
    }
}
