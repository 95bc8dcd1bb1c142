package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.scheduler.SparkListener;
import org.apache.spark.scheduler.SparkListenerBlockUpdated;
import org.apache.spark.scheduler.SparkListenerTaskEnd;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.storage.BlockUpdatedInfo;
import org.waggle.driver.observe.progress.ProgressDisplay.Surface;
import org.waggle.driver.observe.progress.RunConsole;
import org.waggle.driver.run.journal.StepListener;
import org.waggle.driver.spark.EveryExecutor;
import org.waggle.driver.spark.SparkSessions;
import org.waggle.driver.table.TableTraining;
import org.waggle.driver.train.context.StopSignal;

/** Trains for many steps, and compares what the JVMs hold and what a step costs between an early and the last step. */
final class LongRun extends SparkListener implements StepListener {
    static final int STEPS = Scale.size(70, Integer.getInteger("waggle.scale.steps", 2_000));

    /** A tiny model. The reward varies within groups, so the steps have updates. */
    static final String GRPO = """
        models:
          policy: {type: random-llama, alphabet: "0123456789+=", hidden-size: 16, intermediate-size: 32, layers: 1, heads: 2}
        task: {type: addition, min-operand: 10, max-operand: 99, max-sum: 198, prompt: "{a}+{b}=", held-out: 4}
        rewards: random
        evaluators: {held-out: {type: mean-score, problems: 4, samples: 1, sampling: {max-tokens: 1}}}
        engine: {lanes: 1, rollout-lanes: 1, shards: 1, threads-per-lane: 1, threads-per-rollout-lane: 1}
        phases: [{type: grpo, problems: 2, allocator: 8, sampler: {settings: {max-tokens: 1}}}]
        """;

    /** By this step, the classes are loaded and Spark's history is full. */
    private static final int EARLY = Scale.size(30, 200);

    /** The steps between checkpoints and evaluations, over which costs are summed. */
    private static final int PERIOD = Scale.size(10, 50);

    private static final int HEAP_BYTES_PER_STEP = 10_000;

    /** The live heap varies by this much between measurements, which a few steps cannot average out. */
    private static final int HEAP_NOISE_BYTES = Scale.size(3_000_000, 0);

    /** Spark releases things in the background, so counts vary a little. A leak adds at least 40. */
    private static final int COUNT_NOISE = 25;

    /** What the driver keeps of each step on purpose. */
    private static final String KEPT = ".*\\.(MetricsLine|MetricValues|Draw\\$Round)";

    private final JavaSparkContext spark;
    private final AtomicLong tasks = new AtomicLong();
    private final AtomicLong broadcastBytes = new AtomicLong();
    private final List<Map<String, Long>> costs = new ArrayList<>();
    private final List<Map<String, Footprint>> footprints = new ArrayList<>();
    private Map<String, Long> spentBefore = Map.of();
    private long periodBegun;

    private LongRun(JavaSparkContext spark) {
        this.spark = spark;
    }

    /** Starts a session with the settings of {@code waggle train}, and a history that a short run fills. */
    static SparkSession session(String master, Map<String, String> more) {
        Map<String, String> settings = new HashMap<>(more);
        settings.put("spark.ui.enabled", "false");
        settings.put("spark.hadoop." + CountedFileSystem.SETTING, CountedFileSystem.class.getName());
        if (!Scale.isFull()) {
            settings.putAll(Map.of("spark.ui.retainedJobs", "10", "spark.ui.retainedStages", "20"));
        }
        return SparkSession.builder()
                .sparkContext(SparkSessions.open("long runs", master, settings).sc())
                .getOrCreate();
    }

    /** Trains a recipe of one phase for {@link #STEPS} steps, and checks that nothing grows. */
    static void assertSteady(SparkSession session, String run, String recipe, String... settings) {
        List<String> overrides = new ArrayList<>(List.of(settings));
        overrides.addAll(List.of(
                "phases[0].steps=" + STEPS, "phases[0].evaluate-every=" + PERIOD, "checkpoints.every=" + PERIOD));
        LongRun watch = new LongRun(JavaSparkContext.fromSparkContext(session.sparkContext()));
        PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
        Scale.print("%s", run);
        session.sparkContext().addSparkListener(watch);
        try {
            String summary = new TableTraining(recipe, overrides, run)
                    .prepare(session, new RunConsole(nowhere, Surface.LOG), StopSignal.never(), watch)
                    .get();
            assertThat(summary).contains("Done: ");
        } finally {
            session.sparkContext().removeSparkListener(watch);
        }
        assertThat(watch.footprints).hasSize(2);
        watch.footprints.get(0).keySet().forEach(watch::assertHoldsNoMore);
        watch.assertCostsNoMore();
        assertThat(watch.spark.getPersistentRDDs()).isEmpty();
    }

    private void assertHoldsNoMore(String jvm) {
        assertThat(footprints.get(1)).containsKey(jvm);
        Footprint early = footprints.get(0).getOrDefault(jvm, new Footprint(0, Map.of(), Map.of()));
        Footprint late = footprints.get(1).getOrDefault(jvm, early);
        long growth = late.heapBytes() - early.heapBytes();
        Scale.print(
                "  the heap of %s grew by %,d bytes a step: %s",
                jvm, growth / (STEPS - EARLY), late.largestGrowthSince(early));
        Map<String, Long> grown = late.grownSince(early, COUNT_NOISE);
        grown.keySet().removeIf(name -> name.matches(KEPT));
        assertThat(grown).as("growth of %s", jvm).isEmpty();
        assertThat(growth)
                .as("growth of the heap of %s: %s", jvm, late.largestGrowthSince(early))
                .isLessThanOrEqualTo((long) HEAP_BYTES_PER_STEP * (STEPS - EARLY) + HEAP_NOISE_BYTES);
    }

    private void assertCostsNoMore() {
        assertThat(costs.get(0).get("tasks")).isPositive();
        costs.get(0)
                .forEach((name, early) ->
                        assertThat(costs.get(1).get(name)).as(name).isLessThanOrEqualTo(early + early / 4 + PERIOD));
    }

    @Override
    public void after(Paused paused) {
        int step = paused.step().number();
        if (step == EARLY - PERIOD || step == STEPS - PERIOD) {
            spentBefore = spent();
            periodBegun = System.nanoTime();
        } else if (step == EARLY || step == STEPS) {
            Map<String, Long> cost = new TreeMap<>(spent());
            spentBefore.forEach((name, before) -> cost.merge(name, -before, Long::sum));
            costs.add(cost);
            double millis = (System.nanoTime() - periodBegun) / 1e6 / PERIOD;
            Scale.print("  %d steps up to %,d: %.0f ms each; in all %s", PERIOD, step, millis, cost);
            footprints.add(footprints());
            Scale.print("  at step %,d: %s", step, footprints.get(footprints.size() - 1));
        }
    }

    /** Returns the counts that a step's time follows, summed over all steps so far. */
    private Map<String, Long> spent() {
        return Map.of(
                "tasks", tasks.get(),
                "bytes of tasks' code and data", broadcastBytes.get(),
                "files looked up", CountedFileSystem.LOOKUPS.get(),
                "bytes of opened files", CountedFileSystem.OPENED_BYTES.get(),
                "bytes that the loop allocated",
                        ((ThreadMXBean) ManagementFactory.getThreadMXBean()).getCurrentThreadAllocatedBytes());
    }

    private Map<String, Footprint> footprints() {
        Map<String, Footprint> byJvm = new TreeMap<>(Map.of("the driver", Footprint.ofDriver(spark.sc())));
        if (!spark.isLocal()) {
            EveryExecutor.runOnEach(spark, Footprint::ofThisJvm)
                    .forEach(answer -> byJvm.put("executor " + answer.executor(), answer.value()));
            assertThat(byJvm).hasSizeGreaterThan(1);
        }
        return byJvm;
    }

    @Override
    public void onTaskEnd(SparkListenerTaskEnd event) {
        tasks.incrementAndGet();
    }

    @Override
    public void onBlockUpdated(SparkListenerBlockUpdated event) {
        BlockUpdatedInfo block = event.blockUpdatedInfo();
        if (block.blockId().isBroadcast() && block.storageLevel().isValid()) {
            broadcastBytes.addAndGet(block.memSize());
        }
    }
}
