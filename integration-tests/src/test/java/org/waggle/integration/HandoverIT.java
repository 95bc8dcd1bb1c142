package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.hadoop.conf.Configuration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.data.Seed;
import org.waggle.common.storage.Storage;
import org.waggle.executor.model.ModelChoice;
import org.waggle.executor.model.RunFolders;

/** What later phases get from a supervised phase that overfits. Its answers cannot be derived from their prompts. */
@ExtendWith(SharedSpark.class)
@Tag("slow")
class HandoverIT {
    private static final String MODEL = """
            {type: random-llama, alphabet: "0123456789+=", hidden-size: 32, intermediate-size: 32, heads: 2,
              key-value-heads: 1, layers: 1}""";
    private static final String RECIPE = """
            models: {%s}
            task: {path: '%s', held-out: 16, columns: {prompt: prompt, completion: chosen, chosen: chosen, rejected: rejected}}
            engine: {lanes: 2, shards: 2, precision: float32}
            %s
            """;
    private static final int END = 16;
    private static final String OVERFITS =
            "steps: 16, batch-size: 16, evaluate-every: 2, optimizer: {learning-rate: 0.03}";
    private static final String SFT = "{type: sft, " + OVERFITS + "}";
    private static final String DPO =
            "{type: dpo, steps: 2, batch-size: 16, evaluate-every: 0, optimizer: {learning-rate: 0.01}}";
    private static final String SFT_AND_DPO = "phases: [%s, %s]".formatted(SFT, DPO);
    private static final String LINE = "later phases start from the model of step %d, the best checkpoint of phase %s";

    @TempDir
    private Path folder;

    private String out = "";

    private String recipe(String name, String models, String keys) throws IOException {
        Path rows = Files.write(
                folder.resolve("rows.jsonl"),
                IntStream.range(0, 32)
                        .mapToObj(n -> "{\"prompt\": \"%d+1=\", \"chosen\": \"%d\", \"rejected\": \"%d\"}"
                                .formatted(n, noise(n, "chosen"), noise(n, "rejected")))
                        .toList());
        return Files.writeString(folder.resolve(name + ".yaml"), RECIPE.formatted(models, rows, keys))
                .toString();
    }

    private static long noise(int row, String column) {
        return Math.floorMod(new Seed(row).at(column).bits(), 100_000);
    }

    private RunFiles train(String name, String models, String keys, String... flags) throws IOException {
        Path run = folder.resolve(name);
        Stream<String> command = Stream.of("train", recipe(name, models, keys), "--run", run.toString());
        waggle(Stream.concat(command, Stream.of(flags)).toArray(String[]::new));
        return new RunFiles(run);
    }

    private void waggle(String... arguments) {
        Waggle.Outcome outcome = Waggle.spark(SharedSpark.MASTER, arguments);
        assertThat(outcome.code()).as(outcome.err()).isZero();
        out = outcome.out() + outcome.err();
    }

    /** Repeats the run from its latest checkpoint up to a step, as after a kill. */
    private void resumeAfter(RunFiles run, int step) throws IOException {
        for (int later : run.checkpoints()) {
            if (later > step) {
                run.deleteCheckpoint(later);
            }
        }
        waggle("train", "--resume", run.root().toString());
    }

    private static int best(RunFiles run) {
        int best = run.metrics().stream()
                .filter(line -> line.step() <= END && line.number("eval/loss").isPresent())
                .min(Comparator.comparingDouble(line -> line.number("eval/loss").orElseThrow()))
                .orElseThrow()
                .step();
        assertThat(best).as("the phase overfits").isLessThan(END);
        return best;
    }

    private static String policyOf(RunFiles run) {
        return "policy: '%s'".formatted(run.root());
    }

    @Test
    @Tag("slice")
    void oneRunTrainsAsTwoRunsDoWhereverItResumes() throws IOException {
        RunFiles first = train("first", "policy: " + MODEL, "phases: [%s]".formatted(SFT));
        RunFiles second = train("second", policyOf(first), "phases: [%s]".formatted(DPO));
        RunFiles run = train("run", "policy: " + MODEL, SFT_AND_DPO, "--set", "checkpoints={every: 17, keep-last: 2}");
        byte[] trained = run.model(18);

        assertThat(out).containsOnlyOnce(LINE.formatted(best(run), "sft")).doesNotContain("overfitting");
        assertThat(run.checkpoints()).containsExactly(best(run), END, 17, 18);
        assertThat(run.model(END)).isEqualTo(first.model(END));
        assertThat(run.metrics().get(END + 1).number("loss").orElseThrow())
                .isCloseTo(second.metrics().get(1).number("loss").orElseThrow(), within(1e-4));
        for (int step : List.of(17, END, best(run))) {
            resumeAfter(run, step);
            assertThat(run.model(18)).as("resumed after step %d", step).isEqualTo(trained);
        }
        assertThat(Waggle.run("audit", run.root().toString()).code()).isZero();
    }

    @Test
    void anAdapterIsHandedOnAfterAnEarlyStop() throws IOException {
        RunFiles base = train("base", "policy: " + MODEL, "phases: [{type: sft, steps: 1}]");
        String model = "policy: {path: '%s', adapter: {type: lora, rank: 8}}".formatted(base.root());
        String phases = "rewards: random\nevaluators: {}\nphases: [{type: sft, %s, early-stopping: {patience: 1}}, %s]"
                .formatted(OVERFITS, "{type: sample, steps: 1, problems: 2, sampler: {settings: {max-tokens: 2}}}");

        RunFiles run = train("run", model, phases);

        int last = run.steps().size();
        assertThat(out).contains("stops early", LINE.formatted(last - 3, "sft"));
        assertThat(run.adapter(last)).hasSameBinaryContentAs(run.adapter(last - 3));
        assertThat(RunFiles.floats(run.adapter(last))).isNotEqualTo(RunFiles.floats(run.adapter(last - 1)));
    }

    @Test
    void severalExecutorsHandOnTheSameBits() throws IOException {
        RunFiles local = train("local", "policy: " + MODEL, SFT_AND_DPO);
        RunFiles run = new RunFiles(folder.resolve("cluster"));

        Waggle.Outcome outcome = Waggle.spark(
                "local-cluster[2,1,1024]",
                "train",
                folder + "/local.yaml",
                "--run",
                run.root().toString());

        assertThat(outcome.out()).as(outcome.err()).contains(LINE.formatted(best(local), "sft"));
        assertThat(run.model(END + 2)).isEqualTo(local.model(END + 2));
    }

    @Test
    void rlScoresWithTheBestRewardModel() throws IOException {
        String keys = """
                rewards: {score: {type: model, model: judge}}
                checkpoints: {every: 17, keep-last: 2}
                phases:
                  - {type: reward-model, name: fit, model: judge, %s}
                  - {type: grpo, model: policy, steps: 2, problems: 4, sampler: {settings: {max-tokens: 3}}}""";
        RunFiles run = train("run", "policy: %s, judge: %s".formatted(MODEL, MODEL), keys.formatted(OVERFITS));
        byte[] trained = run.model(18);
        assertThat(out).contains(LINE.formatted(best(run), "fit"));
        assertThat(run.checkpoints()).containsExactly(best(run), END, 17, 18);

        Files.delete(run.checkpoint(END).resolve("judge/model.safetensors"));
        resumeAfter(run, 17);

        assertThat(run.model(18)).isEqualTo(trained);
        assertThat(new RunFolders(new Storage(new Configuration()))
                        .choices(run.root().toString()))
                .contains(new ModelChoice(best(run), "judge"));
    }

    @Test
    void aRunThatEndedAPhaseWithoutChoosingKeepsItsLastWeights() throws IOException {
        RunFiles last = train("last", "policy: " + MODEL, SFT_AND_DPO, "--set", "checkpoints.result=last");
        byte[] trained = last.model(END + 2);
        Path recipe = last.root().resolve("recipe.yaml");
        Files.writeString(recipe, Files.readString(recipe).replace("result: last", "result: auto"));

        resumeAfter(last, END);

        assertThat(recipe).content().contains("result: auto");
        assertThat(last.model(END + 2)).isEqualTo(trained);
    }

    @Test
    void theLastWeightsGoOnIfAskedForOrIfTheOptimizerDoes() throws IOException {
        String sample = "{type: sample, steps: 1, problems: 2, sampler: {settings: {max-tokens: 2}}}";
        String keys = "rewards: random\nevaluators: {}\n";
        String phases = "phases: [%s, %s]".formatted(SFT, sample);

        RunFiles last = train("last", "policy: " + MODEL, keys + "checkpoints: {result: last}\n" + phases);
        String said = out;
        RunFiles rounds =
                train("rounds", "policy: " + MODEL, keys + "phases: [{type: rounds, times: 1, %s}]".formatted(phases));

        assertThat(said).contains("overfitting").doesNotContain("later phases");
        assertThat(last.model(END + 1)).isEqualTo(last.model(END));
        assertThat(rounds.model(END + 1)).isEqualTo(last.model(END));
    }
}
