package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.serializer.KryoSerializer;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.driver.observe.progress.ProgressDisplay.Surface;
import org.waggle.driver.observe.progress.RunConsole;
import org.waggle.driver.run.journal.StepListener;
import org.waggle.driver.table.TableTraining;
import org.waggle.driver.train.context.StopSignal;
import org.waggle.ml.PolicyTrainer;

/** A fit leaves nothing behind in the user's session, whose Kryo does not know Waggle's types. */
@Tag("scale")
class ManyFitsIT {
    private static final int FIRST_FITS = Scale.size(2, 10);
    private static final int FURTHER_FITS = Scale.size(6, 100);
    private static final int HEAP_BYTES_PER_FIT = 100_000;

    /** A few fits cannot average out caches that fill late. */
    private static final int HEAP_NOISE_BYTES = Scale.size(3_000_000, 0);

    /** The cache of rows and Parquet footers has a limit in bytes, far above these tables. */
    private static final String CACHED_ROWS =
            ".*\\.(parquet\\..*|hadoop\\.fs\\.Path|snapshot\\.Problem.*|data\\.Problem|data\\.Chat)";

    private static final String RECIPE = """
        models:
          policy: {type: random-llama, alphabet: "0123456789+=", hidden-size: 16, intermediate-size: 32, layers: 1, heads: 2}
        evaluators: {}
        engine: {lanes: 1, rollout-lanes: 1, shards: 1, threads-per-lane: 1, threads-per-rollout-lane: 1}
        phases:
          - {type: grpo, steps: 1, problems: 2, allocator: 8, sampler: {settings: {max-tokens: 1}},
              reference: initial, objective: {kl-coefficient: 0.1}}
        """;

    private static SparkSession spark;
    private static JavaSparkContext context;

    @TempDir
    private Path folder;

    @BeforeAll
    static void start() {
        spark = SparkSession.builder()
                .master("local[1]")
                .config("spark.serializer", KryoSerializer.class.getName())
                .config("spark.ui.enabled", "false")
                .config("spark.driver.host", "localhost")
                .config("spark.sql.shuffle.partitions", "1")
                // Spark's sort leaves its last page in a task thread's stale ThreadLocal for a while: 32 MB by default.
                .config("spark.buffer.pageSize", "32k")
                // Spark's own history has a limit, which the first fits must reach.
                .config("spark.ui.retainedJobs", "5")
                .config("spark.ui.retainedStages", "10")
                .config("spark.sql.ui.retainedExecutions", "2")
                .getOrCreate();
        context = JavaSparkContext.fromSparkContext(spark.sparkContext());
    }

    @AfterAll
    static void stop() {
        spark.stop();
    }

    @Test
    void manyFitsHoldNoMoreThanAFew() {
        Footprint early = afterFits(FIRST_FITS);
        Footprint late = afterFits(FURTHER_FITS);

        Scale.print("after %d fits: %s%nafter %d more: %s", FIRST_FITS, early, FURTHER_FITS, late);
        Scale.print("%s", late.largestGrowthSince(early));
        Map<String, Long> grown = late.grownSince(early, FURTHER_FITS);
        grown.keySet().removeIf(name -> name.matches(CACHED_ROWS));
        assertThat(grown).isEmpty();
        assertThat(late.heapBytes() - early.heapBytes())
                .as(late.largestGrowthSince(early))
                .isLessThanOrEqualTo((long) HEAP_BYTES_PER_FIT * FURTHER_FITS + HEAP_NOISE_BYTES);
    }

    private Footprint afterFits(int count) {
        Dataset<Row> sums = spark.range(0, 8, 1, 1).selectExpr("concat(id, '+1=') AS prompt");
        for (int fit = 0; fit < count; fit++) {
            new PolicyTrainer()
                    .setRecipe(RECIPE)
                    .setReward("random")
                    .setRun(folder.resolve("run").toString())
                    .fit(sums);
            assertThat(context.getPersistentRDDs()).isEmpty();
        }
        return Footprint.ofDriver(spark.sparkContext());
    }

    @Test
    void aFailedRunReleasesItsStateAndNotTheUsersCache() {
        JavaRDD<Integer> own = context.parallelize(List.of(1), 1);
        TableTraining training = new TableTraining(
                LongRun.GRPO,
                List.of("phases[0].steps=2"),
                folder.resolve("run").toString());
        RunConsole console = new RunConsole(
                new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8), Surface.LOG);
        StepListener failing = paused -> {
            assertThat(context.getPersistentRDDs()).isNotEmpty();
            own.cache();
            throw new IllegalStateException("The callback failed");
        };

        assertThatThrownBy(() -> training.prepare(spark, console, StopSignal.never(), failing)
                        .get())
                .hasMessage("The callback failed");

        assertThat(context.getPersistentRDDs()).containsOnlyKeys(own.id());
        own.unpersist(true);
    }
}
