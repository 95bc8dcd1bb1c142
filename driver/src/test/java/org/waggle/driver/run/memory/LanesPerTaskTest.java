package org.waggle.driver.run.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.apache.spark.SparkConf;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.driver.spark.TaskGpus;

class LanesPerTaskTest {
    private final SparkConf cluster = LargeModels.cluster(2).set(TaskGpus.AMOUNT, "4");

    @TempDir
    private Path folder;

    @Test
    void automaticLanesShareATaskPerExecutor() throws IOException {
        assertThat(lanesPerTask()).isEqualTo(4);
        assertThat(lanesPerTask("engine.lanes-per-task=1")).isEqualTo(1);
    }

    @Test
    void aRecipeThatStatesItsLanesSumsThemAlikeOnEveryCluster() throws IOException {
        assertThat(lanesPerTask("engine.lanes=8")).isEqualTo(1);
        assertThat(lanesPerTask("engine.lanes=8", "engine.lanes-per-task=auto")).isEqualTo(4);
    }

    @Test
    void lanesStayApartWhereATaskCannotReserveSeveralGpus() throws IOException {
        assertThat(lanesPerTask("engine.placement=plain")).isEqualTo(1);
        cluster.set(TaskGpus.TASK_AMOUNT, "0.5");
        assertThat(lanesPerTask()).isEqualTo(1);
        cluster.set(TaskGpus.TASK_AMOUNT, "1").set("spark.dynamicAllocation.enabled", "true");
        assertThat(lanesPerTask()).isEqualTo(1);
    }

    private int lanesPerTask(String... overrides) throws IOException {
        return new LargeModels(folder)
                .recipe("tiny", cluster, overrides)
                .engine()
                .lanesPerTask();
    }
}
