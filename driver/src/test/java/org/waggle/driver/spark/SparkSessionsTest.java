package org.waggle.driver.spark;

import static org.apache.spark.sql.functions.col;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.apache.spark.SparkConf;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.sql.SparkSession;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class SparkSessionsTest {
    /** With more folders Spark has executors list them, unless it is told not to. */
    private static final int LISTED_BY_THE_DRIVER = 32;

    @TempDir
    private Path folder;

    @Test
    @Timeout(300)
    void theCatalogSessionRunsJobsWithoutTheResourcesOfTheCluster() {
        SparkConf cluster = SparkSessions.settings(
                "local-cluster[1,4,1024]", Map.of("spark.executor.resource.gpu.amount", "1", "spark.task.cpus", "4"));
        SparkSession session = SparkSessions.catalogs(cluster);
        try {
            assertThat(session.range(3).count()).isEqualTo(3);
        } finally {
            session.stop();
        }
    }

    @Test
    void missedHeartbeatsExpireOnlyExecutorsInOtherProcesses() {
        String timeout = "spark.storage.blockManagerHeartbeatTimeoutMs";
        SparkConf local = SparkSessions.settings("local[2]", Map.of());
        SparkConf cluster = SparkSessions.settings("local-cluster[1,1,1024]", Map.of());

        assertThat(Duration.ofMillis(local.getTimeAsMs(timeout))).isGreaterThan(Duration.ofDays(30));
        assertThat(cluster.contains(timeout)).isFalse();
    }

    @Test
    void aRunningSessionIsSharedOnlyIfItHasTheRequestedMasterAndSettings() {
        Map<String, String> settings = Map.of("spark.ui.enabled", "false");
        SparkSession session = SparkSessions.sql("owner", "local[2]", settings);
        try {
            try (JavaSparkContext borrowed = SparkSessions.open("command", "local[2]", settings)) {
                assertThat(borrowed.sc()).isSameAs(session.sparkContext());
            }
            assertThat(session.sparkContext().isStopped()).isFalse();
            assertThatThrownBy(() -> SparkSessions.open("command", "local[1]", settings))
                    .hasMessageContaining("Only one SparkContext");
            assertThatThrownBy(() -> SparkSessions.open("command", "local[2]", Map.of("spark.task.cpus", "2")))
                    .hasMessageContaining("Only one SparkContext");
        } finally {
            session.stop();
        }
    }

    @Test
    void aTableOfManyFoldersIsReadWhileTraining() {
        int folders = LISTED_BY_THE_DRIVER + 1;
        try (JavaSparkContext context = SparkSessions.open("many", "local[2]", Map.of("spark.ui.enabled", "false"))) {
            SparkSession session =
                    SparkSession.builder().sparkContext(context.sc()).getOrCreate();
            String table = folder.resolve("table").toString();
            session.range(folders)
                    .withColumn("step", col("id"))
                    .write()
                    .partitionBy("step")
                    .parquet(table);

            assertThat(session.read().parquet(table).count()).isEqualTo(folders);
        }
    }
}
