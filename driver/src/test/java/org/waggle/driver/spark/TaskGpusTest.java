package org.waggle.driver.spark;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.Callable;
import org.apache.spark.SparkConf;
import org.junit.jupiter.api.Test;
import org.waggle.common.spi.Reward;
import org.waggle.executor.call.guard.Guarded;
import org.waggle.executor.score.reward.Finished;

class TaskGpusTest {
    /** A plugin's wrapper around a reward model has a time limit by default, and so runs on a pooled thread. */
    @Test
    void aRewardWithATimeLimitSeesTheGpuOfItsCurrentTask() throws Exception {
        Guarded<Reward> reward = new Guarded<>("reward", new Finished(), 600);
        Callable<List<String>> seen = () -> reward.call("a group", any -> TaskGpus.addresses());

        assertThat(TaskGpus.with(List.of(3), seen).call()).containsExactly("3");
        assertThat(seen.call()).isEmpty();
    }

    @Test
    void aLanesGpuOverridesItsTasksUntilTheLaneEnds() throws Exception {
        Callable<List<List<String>>> task =
                () -> List.of(TaskGpus.with(List.of(2), TaskGpus::addresses).call(), TaskGpus.addresses());

        assertThat(TaskGpus.with(List.of(1, 2), task).call()).containsExactly(List.of("2"), List.of("1", "2"));
    }

    @Test
    void everyGpuOfAListOrOfAnExecutorCounts() {
        SparkConf local = new SparkConf(false).setMaster("local[8]").set(GpuSize.SETTING, "24g");
        SparkConf cluster = new SparkConf(false).setMaster("local-cluster[2,8,1024]");

        assertThat(ConfiguredCluster.of(local).gpus()).isEqualTo(1);
        assertThat(ConfiguredCluster.of(local.set(TaskGpus.GPU_SETTING, "0,2,5"))
                        .gpus())
                .isEqualTo(3);
        assertThat(ConfiguredCluster.of(cluster).gpus()).isZero();
        assertThat(ConfiguredCluster.of(cluster.set(TaskGpus.AMOUNT, "4")).gpus())
                .isEqualTo(4);
    }
}
