package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.spark.scheduler.ExecutorCacheTaskLocation;
import org.apache.spark.scheduler.SparkListener;
import org.apache.spark.scheduler.SparkListenerStageSubmitted;
import org.apache.spark.sql.SparkSession;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.driver.spark.SparkTypes;

/** A long run on executors that have JVMs of their own. */
@Tag("scale")
class LongClusterRunIT {
    private static final int SHARDS = 2;

    @TempDir
    private Path folder;

    @Test
    void theDriverAndTheExecutorsAreSteadyAndUpdatesPreferTheirShardsExecutor() throws IOException {
        Path run = folder.resolve("run");
        UpdateTasks updates = new UpdateTasks();
        SparkSession spark = LongRun.session(
                "local-cluster[2,1,1024]",
                Map.of(
                        "spark.executor.extraJavaOptions",
                        String.join(" ", ChildJvms.options()),
                        "spark.executor.extraClassPath",
                        ChildJvms.classPath(),
                        "spark.cores.max",
                        "2",
                        "spark.scheduler.maxRegisteredResourcesWaitingTime",
                        "5min"));
        try {
            spark.sparkContext().addSparkListener(updates);
            LongRun.assertSteady(
                    spark,
                    run.toString(),
                    LongRun.GRPO,
                    "engine.lanes=3",
                    "engine.rollout-lanes=2",
                    "engine.shards=" + SHARDS);
        } finally {
            spark.stop();
        }

        assertThat(updates.preferAnExecutor).hasSizeGreaterThan(LongRun.STEPS).containsOnly(true);
        // Two groups leave one of the three lanes without samples.
        assertThat(run.resolve("rollouts/step=000001").toFile().list()).hasSizeBetween(1, 2);
    }

    /** Records for each update task whether it prefers an executor that caches its input. */
    private static final class UpdateTasks extends SparkListener {
        private final List<Boolean> preferAnExecutor = new CopyOnWriteArrayList<>();

        @Override
        public void onStageSubmitted(SparkListenerStageSubmitted event) {
            // The footprints' jobs, of one task each, inherit the name.
            if (event.stageInfo().name().endsWith("· update")
                    && event.stageInfo().numTasks() == SHARDS) {
                for (var places : SparkTypes.list(event.stageInfo().taskLocalityPreferences())) {
                    preferAnExecutor.add(
                            SparkTypes.list(places).stream().anyMatch(ExecutorCacheTaskLocation.class::isInstance));
                }
            }
        }
    }
}
