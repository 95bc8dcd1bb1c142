package org.waggle.driver.train.stage;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.apache.hadoop.fs.Path;
import org.apache.spark.TaskContext;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.storage.BlockId;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.waggle.common.data.Precision;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.resolve.RecipeReader;
import org.waggle.common.storage.ChecksummedFile;
import org.waggle.common.storage.SerializableStorage;
import org.waggle.common.storage.Storage;
import org.waggle.driver.run.resolve.RunResolutionContext;
import org.waggle.driver.spark.SparkSessions;
import org.waggle.driver.spark.SparkTypes;
import org.waggle.driver.spark.Transfers;
import org.waggle.driver.spark.state.NodeModels;
import org.waggle.driver.spark.state.Policies;
import org.waggle.driver.spark.state.ShardLayout;
import org.waggle.driver.spark.state.StateShard;
import org.waggle.driver.spark.state.StateStorage;
import org.waggle.driver.spark.state.WeightShard;
import org.waggle.driver.train.context.RunContext;
import org.waggle.driver.train.context.StopSignal;
import org.waggle.driver.train.phase.PhasePlugin;
import org.waggle.executor.engine.optimizer.OptimizerShard;
import org.waggle.executor.model.Models;
import org.waggle.executor.model.policy.InitialWeights;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.ValueHead;
import org.waggle.executor.model.storage.StoredWeights;

/** A small model stands for a large one: Spark's storage memory and the weight files are made as much smaller. */
@Tag("slow")
class LargeStateTest {
    private static final String RECIPE = """
            name: large
            models: {policy: {type: random-llama, alphabet: "0123456789+=", hidden-size: 192, intermediate-size: 576}}
            task: addition
            rewards: {correct: exact-match}
            engine: {lanes: 1, threads-per-lane: 1, rollout-lanes: 1, threads-per-rollout-lane: 1, shards: 7, slots: 4,
              precision: bfloat16}
            phases: [{type: sft, steps: 1, batch-size: 1}]
            """;
    private static final int SHARDS = 7;
    private static final long HEAP_BYTES = 16 << 20;
    private static final Set<Integer> READ = ConcurrentHashMap.newKeySet();

    /** Each value tells its place, and is exact in bfloat16. */
    private static final InitialWeights WEIGHTS = (from, length) -> {
        float[] values = new float[length];
        IntStream.range(0, length).forEach(i -> values[i] = (from + i) % 251);
        return values;
    };

    private static JavaSparkContext spark;

    @BeforeAll
    static void start() {
        spark = SparkSessions.open(
                "test",
                "local[2]",
                Map.of(
                        "spark.ui.enabled", "false",
                        "spark.testing.memory", Long.toString(HEAP_BYTES),
                        "spark.testing.reservedMemory", "0",
                        "spark.storage.unrollMemoryThreshold", "1024"));
    }

    @AfterAll
    static void stop() {
        spark.close();
    }

    private static RunContext context(long roomBytes) {
        Storage storage = new Storage(spark.hadoopConfiguration());
        Recipe recipe = new RecipeReader(PhasePlugin.components(), new RunResolutionContext(storage, spark.getConf()))
                .read("large.yaml", RECIPE, List.of());
        ModelSpec spec = Models.ofNodes(recipe, storage).get(0).spec().withValues(new ValueHead(1, true));
        return new RunContext(
                spark,
                recipe,
                "large",
                Transfers.broadcast(spark, new NodeModels(List.of(spec), List.of(WEIGHTS))),
                StopSignal.never(),
                new StateStorage.InOneProcess(0, roomBytes));
    }

    /** Starts a run and then a phase, and returns the number of blocks that are on disk after each. */
    private static List<Long> spilled(RunContext context) {
        UpdateStage update = new UpdateStage(context);
        InitialStage initial = new InitialStage(context, update);
        Policies first = initial.fresh(List.of(WEIGHTS));
        long atFirst = blocksOnDisk();
        Policies second = initial.withoutMoments(first);
        long atSecond = blocksOnDisk();
        update.release(first);
        assertThat(Transfers.collect(second.weights().map(shard -> shard.values()[0] == shard.offset() % 251)))
                .hasSize(SHARDS)
                .containsOnly(true);
        update.release(second);
        return List.of(atFirst, atSecond);
    }

    private static long blocksOnDisk() {
        return SparkTypes.list(spark.env()
                        .blockManager()
                        .diskBlockManager()
                        .getAllBlocks()
                        .toList())
                .stream()
                .filter(BlockId::isRDD)
                .count();
    }

    @Test
    void aStateThatFillsMostOfTheHeapIsNotSpilled() {
        RunContext context = context(HEAP_BYTES);

        assertThat(12.0 * context.specs().get(0).parameters() / HEAP_BYTES).isBetween(0.6, 0.8);
        assertThat(spilled(context)).containsOnly(0L);
    }

    @Test
    void aStateThatExceedsTheHeapIsStillSpilled() {
        assertThat(spilled(context(HEAP_BYTES / 2))).doesNotContain(0L);
    }

    @Test
    void sevenBillionParametersAndTheirReferenceStayOnTheDefaultHeapOfAMachineWith192Gigabytes() {
        long parameters = 7_615_616_512L;
        long heap = 192_000_000_000L * 3 / 4;
        StateStorage storage = new StateStorage.InOneProcess(0, heap - (1L << 30));

        assertThat(storage.isUncounted(parameters, 2 * parameters)).isTrue();
    }

    @Test
    void aNewPhaseInOneProcessClearsTheMomentsWithoutAllocatingOthers() {
        OptimizerShard old = new OptimizerShard(5, new float[] {1}, new float[] {2}, new float[] {3});

        StateShard next = new StateStorage.InOneProcess(0, 0).withoutMoments(new StateShard(0, 9, old));

        assertThat(next.updates()).isZero();
        assertThat(next.values().weights()).containsExactly(1);
        assertThat(next.values().firstMoment()).isSameAs(old.firstMoment()).containsExactly(0);
        assertThat(next.values().secondMoment()).isSameAs(old.secondMoment()).containsExactly(0);
    }

    @Test
    void anEvaluationHoldsNoOptimizerState() {
        RunContext context = context(0);
        UpdateStage update = new UpdateStage(context);

        Policies policies = new InitialStage(context, update).forEvaluation(List.of(WEIGHTS));

        assertThat(policies.weights().count()).isEqualTo(SHARDS);
        assertThat(policies.optimizer().getNumPartitions()).isZero();
        update.release(policies);
    }

    @ParameterizedTest
    @EnumSource(Precision.class)
    void eachWeightFileIsWrittenByItsOwnTaskAndTogetherTheyHoldTheModel(
            Precision precision, @TempDir java.nio.file.Path local) {
        RunContext context = context(0);
        ModelSpec spec = context.specs().get(0);
        ShardLayout layout = context.shardLayout();
        SerializableStorage hadoop = new SerializableStorage(spark.hadoopConfiguration());
        READ.clear();
        JavaRDD<WeightShard> weights = Transfers.indices(spark, SHARDS).map(shard -> {
            READ.add(TaskContext.getPartitionId() * SHARDS + shard);
            return WeightShard.of(
                    Precision.BFLOAT16,
                    shard,
                    layout.from(shard),
                    WEIGHTS.read(layout.from(shard), layout.length(shard)));
        });

        List<ChecksummedFile> files = new WeightsOutput(
                        hadoop,
                        local.toUri().toString(),
                        List.of("m"),
                        WeightsOutput.Contents.COMPLETE,
                        precision,
                        500_000)
                .write(context.nodes(), layout, weights);

        int tasks = files.size() - 2;
        assertThat(files.subList(tasks, files.size()))
                .extracting(ChecksummedFile::path)
                .containsExactly("m/model.safetensors.index.json", "m/critic/critic.safetensors");
        assertThat(READ.stream().map(read -> read / SHARDS).distinct())
                .hasSize(tasks)
                .hasSizeGreaterThan(3);
        assertThat(READ).hasSizeLessThan(SHARDS + tasks);
        assertThat(files.stream().mapToLong(ChecksummedFile::bytes).sum() / spec.parameters())
                .isEqualTo(precision.bytes());
        int all = (int) spec.parameters();
        assertThat(StoredWeights.of(hadoop, new Path(local.resolve("m").toUri()), spec)
                        .read(0, all))
                .isEqualTo(WEIGHTS.read(0, all));
    }
}
