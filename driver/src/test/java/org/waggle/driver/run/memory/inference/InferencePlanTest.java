package org.waggle.driver.run.memory.inference;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.spark.SparkConf;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.driver.run.memory.LargeModels;
import org.waggle.driver.run.memory.MemoryCheck;
import org.waggle.driver.run.memory.PlacedRun;
import org.waggle.driver.spark.GpuSize;
import org.waggle.driver.spark.TaskGpus;
import org.waggle.executor.engine.ModelShape;
import org.waggle.executor.model.ModelChoice;
import org.waggle.executor.model.policy.SlotPlanner;
import org.waggle.executor.model.policy.SlotPlanner.Demand;
import org.waggle.executor.model.policy.SlotPlanner.Workload;
import org.waggle.executor.rollout.inference.InferenceModel;
import org.waggle.executor.rollout.inference.ModelLoader;

class InferencePlanTest {
    private static final long GIB = 1L << 30;
    private static final Demand LONG = new Demand(1000, 1024, 1536);
    private static final SharedGpu CPU = new SharedGpu(0, 0, 1, 0);

    private final LargeModels models;
    private final InferenceModel small;

    InferencePlanTest(@TempDir Path root) throws IOException {
        models = new LargeModels(root);
        small = read("qwen3-0.6b");
    }

    private InferenceModel read(String shape) throws IOException {
        return new ModelLoader(LargeModels.STORAGE).read(models.folder(shape).toString(), ModelChoice.NEWEST);
    }

    private static SharedGpu gpu(int gibibytes, int tasks) {
        return new SharedGpu(gibibytes * GIB, gibibytes * GIB, tasks, 0);
    }

    private int slots(InferencePlan plan, Demand demand) {
        return plan.slots(SlotPlanner.AUTO, Workload.TEXTS).slots(small.spec().shape(), demand);
    }

    @Test
    void theCachesOfAllTasksFillMostOfWhatTheWeightsLeave() {
        for (int tasks : List.of(1, 2, 4)) {
            int slots = slots(InferencePlan.of(small, gpu(79, tasks)), LONG);

            // In float32: 596,049,920 weights, and 28 layers with 2 x 8 x 128 values for each cached token.
            assertThat(4 * (596_049_920 + 57_344.0 * 1536 * slots * tasks)).isBetween(0.6 * 79 * GIB, 0.9 * 79 * GIB);
        }
    }

    @Test
    void slotsNeverExceedTheSequencesOrTheLimitAndNeverFallBelowFour() {
        assertThat(slots(InferencePlan.of(small, gpu(79, 1)), new Demand(7, 16, 32)))
                .isEqualTo(7);
        assertThat(slots(InferencePlan.of(small, gpu(79, 1)), new Demand(1000, 16, 32)))
                .isEqualTo(256);
        assertThat(slots(InferencePlan.of(small, gpu(8, 64)), LONG)).isEqualTo(4);
    }

    @Test
    void cpusHaveFixedSlotsAndASettingOverridesAnyChoice() {
        ModelShape shape = small.spec().shape();

        assertThat(Stream.of(Workload.TEXTS, Workload.ROWS, Workload.MEDIA)
                        .map(workload -> InferencePlan.of(small, CPU)
                                .slots(SlotPlanner.AUTO, workload)
                                .slots(shape, LONG)))
                .containsExactly(32, 64, 16);
        assertThat(InferencePlan.of(small, CPU)
                        .slots(SlotPlanner.AUTO, Workload.ROWS)
                        .slots(shape, new SlotPlanner.Demand(1000, 2048, 6144)))
                .isEqualTo(16);
        assertThat(Stream.of(CPU, gpu(8, 1))
                        .map(gpu -> InferencePlan.of(small, gpu)
                                .slots(301, Workload.TEXTS)
                                .slots(shape, LONG)))
                .containsExactly(301, 301);
    }

    @Test
    void aJudgeTakesMoreFromThePolicyIfItRunsDuringDecoding() throws IOException {
        Object rewards =
                models.recipe("qwen3-0.6b", LargeModels.local(0), judge("")).rewards();
        InferencePlan alone = InferencePlan.of(small, gpu(22, 1));

        Demand demand = new Demand(1000, 128, 256);

        assertThat(slots(alone.scoredBy(rewards, LargeModels.STORAGE), demand))
                .isLessThan(slots(alone, demand))
                .isGreaterThan(slots(alone.guidedBy(rewards, LargeModels.STORAGE), demand));
    }

    @Test
    @Tag("slow")
    void aRunLeavesItsJudgeWhatTheWeightsDoNotTake() throws IOException {
        SparkConf cluster = LargeModels.cluster(1).set(GpuSize.SETTING, "8g");
        PlacedRun run = models.placed("qwen3-0.6b", cluster, LargeModels.LORA, judge(""));

        assertThat(LargeModels.fits(run)).isTrue();
        // The judge shares the policy's base of 1.1 GiB.
        assertThat(run.scoringBytes().orElseThrow() / (double) GIB).isBetween(5.9, 6.1);
        assertThat(LargeModels.fits(models.placed("qwen3-0.6b", cluster, LargeModels.LORA, judge(", slots: 32"))))
                .isFalse();
    }

    private String judge(String settings) throws IOException {
        return "rewards={judge: {type: judge, question: Right, sampling: {max-tokens: 64}, model: %s%s}}"
                .formatted(models.folder("qwen3-0.6b"), settings);
    }

    @Test
    void weightsThatExceedTheGpuAreRefusedBeforeLoading() throws IOException {
        InferencePlan plan = InferencePlan.of(read("qwen3-8b"), gpu(22, 1));

        assertThatThrownBy(() -> plan.run(MemoryAdvice.GENERATING_TABLE, () -> "loaded"))
                .hasMessage("Cannot load the model: the weights need 30.5 GiB of GPU memory, the GPU has 22.0"
                        + " (set precision=\"bfloat16\")");
    }

    @Test
    void aRunWhoseGradientsDoNotFitBesideItsWeightsIsRefused() throws IOException {
        MemoryCheck check = new MemoryCheck(models.placed("qwen3-8b", LargeModels.local(22)));

        assertThatThrownBy(check::requireGpu)
                .hasMessageContaining("its weights and gradients need 45.8 GiB of GPU memory, the GPU has 22.0")
                .hasMessageContaining("train a LoRA adapter");
    }

    @Test
    void coresShareTheGpuInLocalModeAndFractionsOnACluster() {
        assertThat(SharedGpu.tasksAtOnce(LargeModels.local(22), 100)).isEqualTo(8);
        assertThat(SharedGpu.tasksAtOnce(LargeModels.local(22), 3)).isEqualTo(3);
        assertThat(SharedGpu.tasksAtOnce(LargeModels.cluster(2).set(TaskGpus.TASK_AMOUNT, "0.25"), 100))
                .isEqualTo(4);
    }
}
