package org.waggle.driver.spark;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.spark.SparkConf;
import org.junit.jupiter.api.Test;

class IdleGpusTest {
    @Test
    void idleGpusAreExplained() {
        SparkConf local = new SparkConf(false).setMaster("local[2]").set(GpuSize.SETTING, "24g");
        SparkConf cluster = new SparkConf(false).setMaster("yarn").set(TaskGpus.AMOUNT, "4");

        assertThat(IdleGpus.explain(local, 1, 8)).isEmpty();
        assertThat(IdleGpus.explain(local, 4, 8))
                .startsWith("4 GPUs are visible; to use them all, start a new run with --gpu all");
        assertThat(IdleGpus.explain(local.set(TaskGpus.GPU_SETTING, "0,2"), 4, 8))
                .isEmpty();
        assertThat(IdleGpus.explain(local.set(TaskGpus.GPU_SETTING, "0,2,3"), 4, 8))
                .isEqualTo(
                        "only 2 of the 3 GPUs can compute at a time, one for each task slot (use the master local[3])");
        assertThat(IdleGpus.explain(local, 4, 1))
                .startsWith("only 1 of the 3 GPUs can compute gradients, one for each lane");
        assertThat(IdleGpus.explain(cluster.set("spark.executor.cores", "4"), 0, 8))
                .isEmpty();
        assertThat(IdleGpus.explain(cluster.set("spark.task.cpus", "2"), 0, 8))
                .isEqualTo(
                        "only 2 of an executor's 4 GPUs can run tasks at a time (set spark.executor.cores to at least 8)");
    }
}
