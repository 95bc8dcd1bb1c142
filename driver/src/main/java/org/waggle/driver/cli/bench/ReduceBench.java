package org.waggle.driver.cli.bench;

import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.apache.spark.api.java.JavaRDD;
import org.waggle.common.data.Precision;
import org.waggle.common.data.WeightedSums;
import org.waggle.common.recipe.GradientTransport;
import org.waggle.common.recipe.OptimizerRecipe;
import org.waggle.driver.spark.Actions;
import org.waggle.driver.spark.EveryExecutor;
import org.waggle.driver.spark.GatherRdd;
import org.waggle.driver.spark.GradientTransfer;
import org.waggle.driver.spark.LentGradients;
import org.waggle.driver.spark.Transfers;
import org.waggle.driver.spark.state.GradientShard;
import org.waggle.driver.spark.state.Policies;
import org.waggle.driver.spark.state.ShardLayout;
import org.waggle.driver.train.context.RunContext;
import org.waggle.driver.train.stage.GradientStage;
import org.waggle.driver.train.stage.InitialStage;
import org.waggle.driver.train.stage.PolicyGather;
import org.waggle.driver.train.stage.ShardUpdate;
import org.waggle.driver.train.stage.UpdateStage;
import org.waggle.executor.engine.DeviceValues;
import org.waggle.executor.engine.FlatVector;
import org.waggle.executor.model.policy.PolicyCache;
import org.waggle.executor.model.policy.WeightPieces;
import scala.Tuple2;

/**
 * Benchmarks what an update moves, with the real stages. In each round, every lane gathers the weights into its policy,
 * and the lanes' gradients are summed by shard and applied by AdamW. The model-sized gradients are synthetic, and cost
 * almost nothing to produce.
 *
 * @param context lanes, shards and model
 * @param optimizer settings of AdamW
 */
public record ReduceBench(RunContext context, OptimizerRecipe optimizer) {
    private static final int WARM_UP_ROUNDS = 3;
    private static final int ROUNDS = 5;
    private static final int SCRAMBLE = 0x9E3779B9;
    private static final double NANOS = 1e9;

    /** Owns the lanes' gradients in this JVM. */
    private static final long GRADIENTS = DeviceValues.newOwner();

    /** The numbers of those that are in use. Any lane takes a free one, so that no timed round has to make one. */
    private static final Set<Integer> TAKEN = ConcurrentHashMap.newKeySet();

    /**
     * The times of the rounds after the warm-up.
     *
     * @param cpu the mean CPU time of a round, in the driver and all executors
     */
    public record Rounds(double[] gatherSeconds, double[] updateSeconds, CpuTime cpu) {

        /** Returns the rows to print, whose labels end with a description of the setup. */
        public List<BenchRow> rows(String setup) {
            return List.of(
                    row("reduce + update, " + setup, updateSeconds),
                    row("all-gather, " + setup, gatherSeconds),
                    BenchRow.limit("CPU time of both, " + setup, cpu.all(), "s"),
                    BenchRow.limit("of which JIT compilation, " + setup, cpu.compiling(), "s"));
        }

        private static BenchRow row(String what, double[] seconds) {
            double[] sorted = Arrays.stream(seconds).sorted().toArray();
            return BenchRow.duration(what, sorted[0], sorted[sorted.length / 2]);
        }
    }

    /** Runs the rounds. */
    public Rounds run() {
        UpdateStage updates = new UpdateStage(context);
        Policies policies = new InitialStage(context, updates).fresh(List.of(ReduceBench::scrambled));
        for (int round = 0; round < WARM_UP_ROUNDS; round++) {
            gather(policies);
            policies = update(updates, policies);
        }
        double[] gatherSeconds = new double[ROUNDS];
        double[] updateSeconds = new double[ROUNDS];
        CpuTime cpuBefore = cpuTime();
        for (int round = 0; round < ROUNDS; round++) {
            long start = System.nanoTime();
            gather(policies);
            long gathered = System.nanoTime();
            policies = update(updates, policies);
            gatherSeconds[round] = (gathered - start) / NANOS;
            updateSeconds[round] = (System.nanoTime() - gathered) / NANOS;
        }
        Rounds rounds = new Rounds(gatherSeconds, updateSeconds, cpuTime().perRoundSince(cpuBefore, ROUNDS));
        updates.release(policies);
        PolicyCache.shared().forget(context.run());
        DeviceValues.forget(GRADIENTS, FlatVector::free);
        return rounds;
    }

    private CpuTime cpuTime() {
        return EveryExecutor.runOnEach(context.spark(), CpuTime::ofThisProcess).stream()
                .map(EveryExecutor.Answer::value)
                .reduce(context.spark().isLocal() ? CpuTime.NONE : CpuTime.ofThisProcess(), CpuTime::plus);
    }

    private void gather(Policies policies) {
        PolicyGather gather = PolicyGather.of(context, policies);
        Actions.compute(GatherRdd.of(
                lanes(),
                0,
                List.of(policies.weights()),
                context.lanes(),
                (node, lane, work, weights) -> gather.use(node, weights.get(0), open -> work)));
    }

    private JavaRDD<Integer> lanes() {
        return Transfers.indices(context.spark(), context.engine().lanes());
    }

    private Policies update(UpdateStage updates, Policies policies) {
        ShardLayout layout = context.shardLayout();
        double[] rates = {optimizer.learningRate()};
        ShardUpdate update = ShardUpdate.of(List.of(optimizer), rates, List.of(1.0), layout, context.specs(), 0);
        try (GradientStage.Gradient gradient =
                new GradientStage(context).reduce(policies, transfer -> parts(layout, transfer))) {
            return updates.run(update, gradient, policies);
        }
    }

    private JavaRDD<Tuple2<Integer, GradientShard>> parts(ShardLayout layout, GradientTransfer transfer) {
        GradientTransport transport = context.engine().gradientTransport();
        return lanes().flatMap(lane -> lane(lane, layout, transport, transfer));
    }

    private static Iterator<Tuple2<Integer, GradientShard>> lane(
            int lane, ShardLayout layout, GradientTransport transport, GradientTransfer transfer) {
        LentGradients.makeRoom();
        int number = IntStream.iterate(0, next -> next + 1)
                .filter(TAKEN::add)
                .findFirst()
                .orElseThrow();
        DeviceValues.Name name = new DeviceValues.Name(GRADIENTS, number);
        DeviceValues.known(name, () -> gradient(layout.parameters()[0]));
        SortedMap<Integer, GradientShard> parts = new TreeMap<>();
        layout.shardsOf(0).forEach(shard -> {
            DeviceValues values = new DeviceValues(name, layout.from(shard), layout.length(shard));
            parts.put(shard, new GradientShard(lane, values, transport, new WeightedSums()));
        });
        return transfer.send(parts, () -> TAKEN.remove(number));
    }

    private static FlatVector gradient(long size) {
        FlatVector vector = FlatVector.onCpu(size);
        vector.load(new WeightPieces(ReduceBench::scrambled, size, Precision.FLOAT32));
        return vector;
    }

    /** Zeros would be unrealistically fast wherever Spark compresses. */
    private static float[] scrambled(long from, int length) {
        float[] values = new float[length];
        for (int i = 0; i < length; i++) {
            values[i] = (float) ((int) (from + i) * SCRAMBLE) / Integer.MAX_VALUE;
        }
        return values;
    }
}
