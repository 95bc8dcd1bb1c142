package org.waggle.driver.run.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.waggle.driver.run.memory.LargeModels.LORA;
import static org.waggle.driver.run.memory.LargeModels.STORAGE;
import static org.waggle.driver.run.memory.LargeModels.local;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.spark.SparkConf;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.recipe.GradientCheckpointing;
import org.waggle.common.recipe.Recipe;
import org.waggle.driver.cli.dryrun.RunPlan;
import org.waggle.driver.run.memory.estimate.RunMemory;
import org.waggle.executor.engine.ActivationReuse;
import org.waggle.executor.engine.ActivationReuse.Extent;
import org.waggle.executor.engine.runtime.CpuArithmetic;

/** Without kernels, Qwen3-0.6B with LoRA has 3.6 GiB of weights, and keeps 3.3 GiB of activations per 1,024 tokens. */
@Tag("slow")
class CpuFitTest {
    private static final long GIB = 1L << 30;
    private static final String SFT = "phases=[{type: sft}]";
    private static final String ROWS = "task.columns={prompt: question, completion: answer}";
    private static final CpuArithmetic KERNELS = new CpuArithmetic(true, false);

    private final LargeModels models;

    CpuFitTest(@TempDir Path root) {
        models = new LargeModels(root);
    }

    @Test
    void activationsAreRecomputedOnlyOnAMachineThatCannotKeepThem() throws IOException {
        assertThat(recomputes(local(0), 16)).isFalse();
        assertThat(recomputes(local(0), 6)).isTrue();
    }

    @Test
    void theStoredRecipeLeavesTheChoiceToEachStart() throws IOException {
        assertThat(models.recipe("qwen3-0.6b", local(0)).engine().gradientCheckpointing())
                .isEqualTo(GradientCheckpointing.AUTO);
    }

    @Test
    void anExplicitSettingWins() throws IOException {
        assertThat(recomputes(local(0), 999, "engine.gradient-checkpointing=true"))
                .isTrue();
        assertThat(recomputes(local(0), 1, "engine.gradient-checkpointing=false"))
                .isFalse();
        assertThat(recomputes(local(0), 999, "engine.offload=activations")).isTrue();
    }

    @Test
    void everyLaneNeedsRoomForItsActivations() throws IOException {
        assertThat(recomputes(local(0), 16, "engine.lanes=8")).isTrue();
    }

    @Test
    void aLargeKvCacheDoesNotCountAgainstTheActivations() throws IOException {
        assertThat(recomputes(local(0), 16, "engine.slots=1024")).isFalse();
    }

    @Test
    void anItemThatExceedsTheMicroBatchNeedsRoomToo() throws IOException {
        assertThat(recomputes(local(0), 16, SFT, ROWS, "task.max-tokens=1024")).isFalse();
        assertThat(recomputes(local(0), 16, SFT, ROWS, "task.max-tokens=16384")).isTrue();
        assertThat(recomputes(local(0), 16, SFT, ROWS, "task.max-tokens=0")).isTrue();
        assertThat(recomputes(local(0), 16, "phases=[{type: grpo, sampler: {settings: {max-tokens: 16384}}}]"))
                .isTrue();
    }

    @Test
    void aContainerHasOnlyItsOverhead() throws IOException {
        SparkConf yarn = new SparkConf(false).setMaster("yarn");

        assertThat(recomputes(yarn, 999)).isTrue();
        assertThat(recomputes(yarn.set("spark.executor.memoryOverhead", "16g"), 999))
                .isFalse();
    }

    @Test
    void anExecutorCountsOnlyOnItsShareOfAMachine() throws IOException {
        SparkConf standalone = new SparkConf(false).setMaster("spark://master:7077");

        assertThat(recomputes(standalone.set("spark.executor.cores", "8"), 24)).isFalse();
        assertThat(recomputes(standalone.set("spark.executor.cores", "2"), 24)).isTrue();
    }

    @Test
    void oneProcessCountsOnItsKernelsButAClusterAllowsForExecutorsWithoutThem() throws IOException {
        SparkConf standalone = new SparkConf(false).setMaster("spark://master:7077");

        assertThat(recomputes(placed(KERNELS, local(0), 8))).isFalse();
        assertThat(recomputes(placed(KERNELS, standalone, 8))).isTrue();
    }

    @Test
    void aGpuRecomputesThem() throws IOException {
        assertThat(models.placed("qwen3-0.6b", local(79), LORA)
                        .recipe()
                        .engine()
                        .gradientCheckpointing()
                        .recomputes())
                .isTrue();
    }

    @Test
    void thePlanShowsTheChoiceAndTheSameNeedsOfAGpu() throws IOException {
        String roomy = RunPlan.of(placed(local(0), 16), STORAGE);
        String tight = RunPlan.of(placed(local(0), 6), STORAGE);

        assertThat(roomy).contains("1,024 tokens, of all layers");
        assertThat(tight).contains("1,024 tokens, layer inputs, plus one full layer");
        assertThat(aboutGpus(roomy)).hasSize(2).isEqualTo(aboutGpus(tight));
    }

    @Test
    void aSmallRolloutKeepsAllItsActivationsAndALargerOneItsLayerInputs() throws IOException {
        assertThat(reused(local(0), 64, grpo(1, 16))).contains(Extent.ALL);
        assertThat(reused(local(0), 64, grpo(4, 256))).contains(Extent.LAYER_INPUTS);
    }

    @Test
    void reuseNeverMultipliesTheMemoryOfARun() throws IOException {
        assertThat(reused(local(0), 999, grpo(256, 256))).isEmpty();
    }

    @Test
    void rolloutsKeepOnlyWhatFitsTheMachine() throws IOException {
        assertThat(reused(local(0), 8, grpo(4, 256))).isEmpty();
    }

    @Test
    void rolloutsKeepNothingThatTrainingCouldNotUse() throws IOException {
        String small = grpo(1, 16);

        assertThat(reused(local(0), 64, small, "phases.grpo.epochs=2")).isEmpty();
        assertThat(reused(local(0), 64, small, "nodes={ant: {}, bee: {}}")).isEmpty();
        assertThat(reused(local(0), 64, SFT, ROWS)).isEmpty();
        assertThat(placed(local(0), 64, small).reuse()).isEmpty();
        assertThat(placed(new CpuArithmetic(true, true), local(0), 64, small, "engine.precision=bfloat16")
                        .reuse())
                .isEmpty();
    }

    @Test
    void aClusterReusesActivationsOnlyIfItsExecutorsShareTheLanesEvenly() throws IOException {
        SparkConf two = new SparkConf(false).setMaster("spark://master:7077").set("spark.executor.instances", "2");

        assertThat(reused(two, 999, grpo(1, 16), "engine.lanes=2", "engine.rollout-lanes=4"))
                .contains(Extent.ALL);
        assertThat(reused(two, 999, grpo(1, 16), "engine.lanes=3", "engine.rollout-lanes=3"))
                .isEmpty();
        assertThat(reused(two, 999, grpo(1, 16), "engine.lanes=2", "engine.rollout-lanes=3"))
                .isEmpty();
    }

    @Test
    void reuseFollowsAnExplicitSettingOfGradientCheckpointing() throws IOException {
        assertThat(reused(local(0), 64, grpo(1, 16), "engine.gradient-checkpointing=true"))
                .isEmpty();
        assertThat(reused(local(0), 64, grpo(1, 16), "engine.gradient-checkpointing=false"))
                .contains(Extent.ALL);
        assertThat(reused(local(0), 64, grpo(4, 256), "engine.gradient-checkpointing=false"))
                .isEmpty();
    }

    @Test
    void thePlanShowsTheActivationsOfRollouts() throws IOException {
        PlacedRun run = placed(KERNELS, local(0), 64, grpo(4, 256));
        int tokens = run.reuse().values().iterator().next().tokens();

        assertThat(tokens).isGreaterThan(4 * 8 * 256);
        assertThat(RunPlan.of(run, STORAGE).lines().filter(line -> line.contains("activations of rollouts")))
                .singleElement()
                .asString()
                .endsWith("per process; at most: %,d tokens, layer inputs".formatted(tokens));
    }

    private static String grpo(int problems, int maxTokens) {
        return "phases=[{type: grpo, problems: %d, sampler: {settings: {max-tokens: %d}}}]"
                .formatted(problems, maxTokens);
    }

    private Optional<Extent> reused(SparkConf conf, int gibibytes, String... settings) throws IOException {
        return placed(KERNELS, conf, gibibytes, settings).reuse().values().stream()
                .map(ActivationReuse::extent)
                .findFirst();
    }

    private static List<String> aboutGpus(String plan) {
        return plan.lines().filter(line -> line.contains("GPU")).toList();
    }

    private boolean recomputes(SparkConf conf, int gibibytes, String... settings) throws IOException {
        return recomputes(placed(conf, gibibytes, settings));
    }

    private static boolean recomputes(PlacedRun run) {
        return run.recipe().engine().gradientCheckpointing().recomputes();
    }

    private PlacedRun placed(SparkConf conf, int gibibytes, String... settings) throws IOException {
        return placed(CpuArithmetic.FALLBACK, conf, gibibytes, settings);
    }

    private PlacedRun placed(CpuArithmetic cpu, SparkConf conf, int gibibytes, String... settings) throws IOException {
        String[] all = Stream.concat(
                        Stream.of(LORA, "evaluators={}", "engine={lanes: 1, precision: float32}"), Stream.of(settings))
                .toArray(String[]::new);
        Recipe recipe = models.recipe("qwen3-0.6b", conf, all);
        Hardware hardware = new Hardware(2 * GIB, gibibytes * GIB, 0, 8, 999 * GIB, cpu);
        return new PlacedRun(RunMemory.of(recipe, STORAGE), conf, conf.getInt("spark.executor.instances", 1), hardware);
    }
}
