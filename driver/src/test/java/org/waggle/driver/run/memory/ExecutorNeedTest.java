package org.waggle.driver.run.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.withinPercentage;
import static org.waggle.driver.run.memory.LargeModels.LORA;
import static org.waggle.driver.run.memory.LargeModels.STORAGE;
import static org.waggle.driver.run.memory.LargeModels.cluster;
import static org.waggle.driver.run.memory.LargeModels.local;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.spark.SparkConf;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.recipe.Recipe;
import org.waggle.driver.cli.dryrun.RunPlan;
import org.waggle.driver.run.memory.estimate.RunMemory;
import org.waggle.driver.spark.TaskGpus;
import org.waggle.executor.engine.runtime.CpuArithmetic;

/** The heap and the disk of the executors in docs/deploy/capacity-planning.md, which train Qwen2.5-7B. */
@Tag("slow")
class ExecutorNeedTest {
    private static final long GIB = 1L << 30;
    private static final double GRADIENT = 4 * 7_615_616_512.0;
    private static final double SHARD = GRADIENT / 512;
    private static final String FLOAT32 = "engine.gradient-transport=float32";

    private final LargeModels models;
    private final SparkConf conf = cluster(64).set("spark.executor.cores", "8");

    ExecutorNeedTest(@TempDir Path root) {
        models = new LargeModels(root);
    }

    @Test
    void eachCoreReducesAShardWithTwoPartsWhateverTheLanes() throws IOException {
        assertThat(transferBytes("engine.lanes=64")).isCloseTo(8 * 3 * SHARD, withinPercentage(1e-6));
        assertThat(transferBytes("engine.lanes=256")).isCloseTo(8 * 3 * SHARD, withinPercentage(1e-6));
    }

    @Test
    void underDynamicAllocationOneTaskReducesAndTheGatherNeedsMore() throws IOException {
        conf.set("spark.dynamicAllocation.enabled", "true").set("spark.dynamicAllocation.maxExecutors", "64");

        assertThat(transferBytes("seed=1")).isCloseTo(4 * SHARD, withinPercentage(1e-6));
    }

    @Test
    void theDiskHoldsAGradientPerTaskAndOneMore() throws IOException {
        assertThat(diskBytes(conf, FLOAT32)).isEqualTo(2 * GRADIENT);
        assertThat(diskBytes(conf, FLOAT32, "engine.lanes=129")).isEqualTo(4 * GRADIENT);
        assertThat(diskBytes(conf, "engine.gradient-transport=bfloat16")).isEqualTo(GRADIENT);
        assertThat(diskBytes(local(80), FLOAT32)).isZero();
    }

    @Test
    void anExecutorWithEightGpusWritesOneGradient() throws IOException {
        SparkConf machines = cluster(8).set(TaskGpus.AMOUNT, "8").set("spark.executor.cores", "60");

        assertThat(RunPlan.of(models.placed("qwen2.5-7b", machines, FLOAT32), STORAGE))
                .contains(
                        "# reduce        10,894.2 MiB of heap: 60 shards at once, each with its sum and 2 parts",
                        "# local disk    58,102.5 MiB: 2 shuffled gradients, of which one is a reserve");
    }

    @Test
    void aVolumesLimitCountsThoughTheDiskIsLarger() throws IOException {
        conf.set("spark.waggle.localDiskLimit", "20g");
        List<String> printed = new ArrayList<>();

        new MemoryReport(placed(16, 999, FLOAT32)).atStart(printed::add);

        assertThat(printed)
                .contains("hint: the local disk may fill up: the run needs 56.7 GiB of local disk (has 20.0); raise the"
                        + " limit (storage.localDir.sizeLimit in the Helm chart), or halve the need with"
                        + " engine.gradient-transport: bfloat16");
        conf.set("spark.waggle.localDiskLimit", "20Gi");
        assertThatThrownBy(new DiskCheck(placed(16, 999))::result)
                .hasMessage("Invalid spark.waggle.localDiskLimit: 20Gi (must be a size such as 200g)");
    }

    @Test
    void aRunWaitsForTheFewestExecutorsThatHoldItsStateAndGradients() throws IOException {
        // Four copies of 18 bytes per parameter are 510.7 GiB, and the reduce leaves 14.67 of 16 GiB.
        assertThat(StateRoom.fewestExecutors(placed(16, 9999, FLOAT32), 64)).isEqualTo(35);
        // 100 GiB hold three gradients, of which one is the reserve.
        assertThat(StateRoom.fewestExecutors(placed(999, 100, FLOAT32), 64)).isEqualTo(32);
        assertThat(StateRoom.fewestExecutors(placed(4, 100, FLOAT32), 64)).isEqualTo(64);
        assertThat(StateRoom.fewestExecutors(placed(16, 100, LORA), 64)).isEqualTo(1);
    }

    @Test
    void allExecutorsHaveTheSameNumberOfShardsEvenOfAnAdapter() throws IOException {
        assertThat(models.recipe("qwen2.5-7b", conf).engine().shards()).isEqualTo(512);
        assertThat(models.recipe("qwen2.5-7b", conf, LORA).engine().shards()).isEqualTo(64);
        assertThat(models.recipe("qwen2.5-7b", local(80), LORA).engine().shards())
                .isEqualTo(5);
    }

    @Test
    void aRecipeThatIsResolvedAgainOnAnotherClusterKeepsTheChoicesOfItsRun() throws IOException {
        Recipe begun = models.recipe("qwen2.5-7b", cluster(8).set(TaskGpus.AMOUNT, "8"), LORA);

        Recipe again = models.resumed(begun, "qwen2.5-7b", cluster(3), LORA);
        Recipe changed = models.resumed(begun, "qwen2.5-7b", cluster(3), LORA, "engine.lanes=3");

        assertThat(again.engine()).isEqualTo(begun.engine());
        assertThat(changed.engine().lanes()).isEqualTo(3);
    }

    private double transferBytes(String setting) throws IOException {
        PlacedRun run = models.placed("qwen2.5-7b", conf, setting);
        ExecutorNeed each = run.onExecutor(run.need());
        return each.heapBytes() - each.stateBytes();
    }

    private double diskBytes(SparkConf cluster, String... settings) throws IOException {
        PlacedRun run = models.placed("qwen2.5-7b", cluster, settings);
        return run.onExecutor(run.need()).diskBytes();
    }

    private PlacedRun placed(int heapGibibytes, int diskGibibytes, String... settings) throws IOException {
        Hardware hardware =
                new Hardware(heapGibibytes * GIB, 999 * GIB, 79 * GIB, 8, diskGibibytes * GIB, CpuArithmetic.FALLBACK);
        return new PlacedRun(RunMemory.of(models.recipe("qwen2.5-7b", conf, settings), STORAGE), conf, 64, hardware);
    }
}
