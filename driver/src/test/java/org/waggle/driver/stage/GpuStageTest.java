package org.waggle.driver.stage;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.apache.spark.SparkConf;
import org.junit.jupiter.api.Test;
import org.waggle.driver.spark.EveryExecutor.Answer;
import org.waggle.driver.spark.GpuSize;
import org.waggle.driver.spark.TaskGpus;
import org.waggle.driver.stage.GpuStage.Use;

class GpuStageTest {
    @Test
    void idleGpusAreExplained() {
        SparkConf local = new SparkConf(false).setMaster("local[2]").set(GpuSize.SETTING, "24g");
        SparkConf cluster = new SparkConf(false).setMaster("yarn").set(TaskGpus.AMOUNT, "4");

        assertThat(GpuStage.idleGpus(local, 1, 8)).isEmpty();
        assertThat(GpuStage.idleGpus(local, 4, 8)).startsWith("4 GPUs are visible; to use them all, pass --gpu all");
        assertThat(GpuStage.idleGpus(local.set(TaskGpus.GPU_SETTING, "0,2"), 4, 8))
                .isEmpty();
        assertThat(GpuStage.idleGpus(local.set(TaskGpus.GPU_SETTING, "0,2,3"), 4, 8))
                .isEqualTo(
                        "only 2 of the 3 GPUs can compute at a time, one for each task slot (use the master local[3])");
        assertThat(GpuStage.idleGpus(local, 4, 1))
                .startsWith("only 1 of the 3 GPUs can compute gradients, one for each lane");
        assertThat(GpuStage.idleGpus(cluster.set("spark.executor.cores", "4"), 0, 8))
                .isEmpty();
        assertThat(GpuStage.idleGpus(cluster.set("spark.task.cpus", "2"), 0, 8))
                .isEqualTo(
                        "only 2 of an executor's 4 GPUs can run tasks at a time (set spark.executor.cores to at least 8)");
    }

    @Test
    void executorsThatFallBackAreNamedBesideOneThatComputesOnItsGpu() {
        List<Answer<Use>> answers = List.of(
                new Answer<>("0", "a", new Use("no PyTorch", true)),
                new Answer<>("1", "b", new Use("computes on GPU 0", false)),
                new Answer<>("2", "b", new Use("computes on GPU 1", false)),
                new Answer<>("3", "c", new Use("no PyTorch", true)),
                new Answer<>("4", "d", new Use("no driver", true)));

        List<String> printed = new ArrayList<>();

        GpuStage.summary(answers).forEach(use -> use.report(printed::add));

        assertThat(printed)
                .containsExactly(
                        "computes on GPU 0",
                        "hint: no PyTorch, on executor 0 (a) and 1 more",
                        "hint: no driver, on executor 4 (d)");
    }
}
