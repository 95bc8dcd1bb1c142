package org.waggle.driver.cli.bench;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.FloatBuffer;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.spark.api.java.JavaRDD;
import org.waggle.common.data.WeightedSums;
import org.waggle.common.recipe.GradientTransport;
import org.waggle.common.recipe.OptimizerRecipe;
import org.waggle.driver.spark.GatherRdd;
import org.waggle.driver.spark.Transfers;
import org.waggle.driver.spark.state.GradientShard;
import org.waggle.driver.spark.state.LocalGradientTransfer;
import org.waggle.driver.spark.state.Policies;
import org.waggle.driver.spark.state.ShardLayout;
import org.waggle.driver.train.context.RunContext;
import org.waggle.driver.train.stage.GradientStage;
import org.waggle.driver.train.stage.InitialStage;
import org.waggle.driver.train.stage.PolicyGather;
import org.waggle.driver.train.stage.ShardUpdate;
import org.waggle.driver.train.stage.UpdateStage;
import org.waggle.executor.policy.InitialWeights;
import org.waggle.executor.policy.PolicyCache;
import scala.Tuple2;

/**
 * Benchmarks gradient aggregation with the real stages: each lane's gradient is shuffled by shard, summed and applied
 * by AdamW. The model-sized gradients are synthetic, and cost almost nothing to produce.
 *
 * @param context lanes, shards and model
 * @param optimizer settings of AdamW
 */
public record ReduceBench(RunContext context, OptimizerRecipe optimizer) {
    private static final int ROUNDS = 5;
    private static final int SCRAMBLE = 0x9E3779B9;
    private static final double NANOS = 1e9;
    /** The lanes' gradients in this JVM, off the heap like libtorch's. */
    private static final Map<Integer, FloatBuffer> GRADIENTS = new ConcurrentHashMap<>();

    /** Times the summing of the lanes' gradients together with the optimizer update. */
    public Timing reduceAndUpdate() {
        UpdateStage updates = new UpdateStage(context);
        Policies policies = initial(updates);
        double[] seconds = new double[1 + ROUNDS];
        for (int round = 0; round < seconds.length; round++) {
            long start = System.nanoTime();
            policies = step(updates, policies);
            seconds[round] = (System.nanoTime() - start) / NANOS;
        }
        updates.release(policies);
        GRADIENTS.clear();
        return Timing.of(seconds);
    }

    /** Times the all-gather: every lane fetches all weight shards and opens a policy from them. */
    public Timing allGather() {
        UpdateStage updates = new UpdateStage(context);
        Policies policies = initial(updates);
        double[] seconds = new double[1 + ROUNDS];
        for (int round = 0; round < seconds.length; round++) {
            PolicyGather gather =
                    new PolicyGather(context.nodes(), context.run(), "policy", round, round, context.engine());
            long start = System.nanoTime();
            GatherRdd.of(
                            lanes(),
                            0,
                            List.of(policies.weights()),
                            context.lanes(),
                            (node, lane, work, weights) -> gather.use(node, weights.get(0), open -> work))
                    .count();
            seconds[round] = (System.nanoTime() - start) / NANOS;
        }
        updates.release(policies);
        PolicyCache.shared().forget(context.run());
        return Timing.of(seconds);
    }

    /** The fastest and the median of five rounds after a warm-up round. */
    public record Timing(double bestSeconds, double medianSeconds) {

        private static Timing of(double[] seconds) {
            double[] sorted = Arrays.stream(seconds).skip(1).sorted().toArray();
            return new Timing(sorted[0], sorted[sorted.length / 2]);
        }

        /** Returns the row to print. */
        public BenchRow row(String what) {
            return BenchRow.duration(what, bestSeconds, medianSeconds);
        }
    }

    private Policies initial(UpdateStage updates) {
        InitialWeights zeros = (from, length) -> new float[length];
        return new InitialStage(context, updates).fresh(List.of(zeros));
    }

    private JavaRDD<Integer> lanes() {
        return Transfers.indices(context.spark(), context.engine().lanes());
    }

    private Policies step(UpdateStage updates, Policies policies) {
        ShardLayout layout = context.shardLayout();
        double[] rates = {optimizer.learningRate()};
        ShardUpdate update = ShardUpdate.of(List.of(optimizer), rates, List.of(1.0), layout, context.specs(), 0);
        try (GradientStage.Gradient gradient =
                new GradientStage(context).reduce(policies, transfer -> parts(layout, transfer))) {
            return updates.run(update, gradient, policies);
        }
    }

    private JavaRDD<Tuple2<Integer, GradientShard>> parts(ShardLayout layout, LocalGradientTransfer transfer) {
        GradientTransport transport = context.engine().gradientTransport();
        return lanes().flatMap(lane -> lane(lane, layout, transport, transfer));
    }

    private static Iterator<Tuple2<Integer, GradientShard>> lane(
            int lane, ShardLayout layout, GradientTransport transport, LocalGradientTransfer transfer) {
        // Serialization only reads a gradient, so an executor needs just one, whichever lanes it gets.
        FloatBuffer values = GRADIENTS.computeIfAbsent(
                transfer.equals(LocalGradientTransfer.SERIALIZED) ? 0 : lane, of -> gradient(layout));
        return layout.shardsOf(0)
                .map(shard -> new Tuple2<>(
                        shard,
                        transfer.leave(
                                shard,
                                part(lane, values.slice((int) layout.from(shard), layout.length(shard)), transport))))
                .iterator();
    }

    private static FloatBuffer gradient(ShardLayout layout) {
        long size = layout.shardsOf(0).mapToLong(layout::length).sum();
        FloatBuffer values = ByteBuffer.allocateDirect(Math.toIntExact(size * Float.BYTES))
                .order(ByteOrder.nativeOrder())
                .asFloatBuffer();
        // Zeros would be unrealistically fast with shuffle compression.
        for (int i = 0; i < size; i++) {
            values.put(i, (float) (i * SCRAMBLE) / Integer.MAX_VALUE);
        }
        return values;
    }

    private static GradientShard part(int lane, FloatBuffer values, GradientTransport transport) {
        return new GradientShard(lane, values, transport, new WeightedSums());
    }
}
