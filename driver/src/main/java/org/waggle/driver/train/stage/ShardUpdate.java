package org.waggle.driver.train.stage;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.waggle.common.architecture.Weight.Role;
import org.waggle.common.recipe.OptimizerRecipe;
import org.waggle.driver.spark.state.ReducedShard;
import org.waggle.driver.spark.state.ShardLayout;
import org.waggle.driver.spark.state.StateShard;
import org.waggle.driver.spark.state.StateStorage;
import org.waggle.executor.engine.optimizer.AdamW;
import org.waggle.executor.engine.optimizer.FlatRange;
import org.waggle.executor.engine.optimizer.GradientNorm;
import org.waggle.executor.engine.optimizer.TrainedShard;
import org.waggle.executor.model.policy.ModelSpec;

/**
 * One AdamW update, applicable to any shard.
 *
 * @param optimizers one per node, because matrix offsets differ between models, [nodes]
 * @param scales gradient clipping factors, [nodes]
 * @param learningRates rate of this update, [nodes]; NaN leaves a node with nothing to train on unchanged
 * @param heads value head of each node, [nodes]
 * @param layout which node a shard belongs to
 */
public record ShardUpdate(
        List<AdamW> optimizers, double[] scales, double[] learningRates, List<Head> heads, ShardLayout layout)
        implements Serializable {
    /**
     * The position and learning rate of a value head.
     *
     * @param from index of the head's first weight in the flat weight vector; the vector's length if there is no value
     *     head
     * @param rateFactor the head's learning rate divided by the learning rate of the other weights
     */
    public record Head(long from, double rateFactor) implements Serializable {}

    /**
     * Creates an update, deriving the clipping factors from the gradient norms.
     *
     * @param recipes optimizer settings, [nodes]
     * @param learningRates rate of this update, [nodes]; NaN leaves a node unchanged
     * @param norms global gradient norms, [nodes]
     * @param valueRate peak learning rate of value heads; 0 to use the rate of the other weights
     */
    public static ShardUpdate of(
            List<OptimizerRecipe> recipes,
            double[] learningRates,
            List<Double> norms,
            ShardLayout layout,
            List<ModelSpec> specs,
            double valueRate) {
        List<Head> heads = new ArrayList<>();
        List<AdamW> optimizers = new ArrayList<>();
        double[] scales = new double[specs.size()];
        for (int node = 0; node < scales.length; node++) {
            optimizers.add(new AdamW(recipes.get(node), matrices(specs.get(node))));
            scales[node] = GradientNorm.scale(norms.get(node), recipes.get(node).clipNorm());
            heads.add(new Head(
                    specs.get(node).valueHeadOffset(),
                    valueRate == 0 ? 1 : valueRate / recipes.get(node).learningRate()));
        }
        return new ShardUpdate(optimizers, scales, learningRates, heads, layout);
    }

    /**
     * Returns this update without weight decay for the parameters that overlap some ranges, [nodes][ranges]. The result
     * no longer tells adjacent parameters apart, so this can be done only once.
     */
    public ShardUpdate sparing(List<List<FlatRange>> frozen) {
        List<AdamW> spared = IntStream.range(0, optimizers.size())
                .mapToObj(node -> optimizers.get(node).sparing(frozen.get(node)).joined())
                .toList();
        return new ShardUpdate(spared, scales, learningRates, heads, layout);
    }

    private static List<FlatRange> matrices(ModelSpec spec) {
        return spec.trained().stream()
                .filter(parameter -> parameter.isMatrix() && parameter.role() != Role.BUFFER)
                .map(parameter -> new FlatRange(parameter.offset(), parameter.offset() + parameter.size()))
                .toList();
    }

    /**
     * Returns the shard after the update. {@code stateStorage} decides whether the old version is kept or overwritten.
     */
    StateShard apply(StateShard shard, StateStorage stateStorage, ReducedShard gradient) {
        int node = layout.node(shard.index());
        if (Double.isNaN(learningRates[node])) {
            return new StateShard(shard.index(), shard.updates(), stateStorage.next(shard));
        }
        long number = shard.updates() + 1;
        Head head = heads.get(node);
        AdamW.Update update = new AdamW.Update(
                Math.toIntExact(number),
                learningRates[node],
                scales[node],
                head.from(),
                learningRates[node] * head.rateFactor());
        TrainedShard values = stateStorage.updated(shard, optimizers.get(node), gradient.held(), update);
        return new StateShard(shard.index(), number, values);
    }
}
