package org.waggle.driver.train.stage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.nio.FloatBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.WeightedSums;
import org.waggle.common.recipe.GradientTransport;
import org.waggle.common.recipe.OptimizerRecipe;
import org.waggle.common.recipe.ScheduleRecipe;
import org.waggle.driver.spark.state.GradientShard;
import org.waggle.driver.spark.state.LargeShape;
import org.waggle.driver.spark.state.LostStateException;
import org.waggle.driver.spark.state.ReducedShard;
import org.waggle.driver.spark.state.ShardLayout;
import org.waggle.driver.spark.state.StateShard;
import org.waggle.driver.spark.state.StateStorage;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.engine.optimizer.AdamW;
import org.waggle.executor.engine.optimizer.FlatRange;
import org.waggle.executor.engine.optimizer.OptimizerShard;
import org.waggle.executor.model.policy.ModelSpec;

/** From the lanes' parts of a shard to its next version. */
class ShardUpdateTest {
    private static final OptimizerRecipe RECIPE =
            new OptimizerRecipe(0.5, 0.9, 0.95, 1e-8, 0, 0, new ScheduleRecipe(ScheduleRecipe.Shape.CONSTANT, 0, 1));
    private static final ShardUpdate UPDATE = new ShardUpdate(
            List.of(new AdamW(RECIPE, List.of())),
            new double[] {1},
            new double[] {0.5},
            List.of(new ShardUpdate.Head(3, 1)),
            new ShardLayout(new long[] {3}, 1));

    private static final StateStorage ON_EXECUTORS = new StateStorage.OnExecutors();
    private static final StateStorage IN_ONE_PROCESS = new StateStorage.InOneProcess(0, 0);

    private static StateShard state() {
        return StateShard.fresh(0, 0, new float[] {1, 2, 3});
    }

    private static ReducedShard gradient() {
        return ReducedShard.sum(0, 3, List.of(part(1, 1, -1, 0), part(0, 1, -3, 0)));
    }

    private static GradientShard part(int lane, float... values) {
        return new GradientShard(lane, () -> FloatBuffer.wrap(values), GradientTransport.FLOAT32, new WeightedSums());
    }

    @Test
    void theTasksOfAMixtureOfExpertsAreSentAFewRangesPerLayerAndNotOnePerMatrix() {
        ModelSpec spec = LargeShape.QWEN_30B_A3B.spec();
        Parameter frozen =
                spec.trained().stream().filter(Parameter::isExpert).toList().get(100);

        List<FlatRange> decaying = ShardUpdate.of(
                        List.of(RECIPE),
                        new double[] {1},
                        List.of(1.0),
                        ShardLayout.of(List.of(spec), 2048),
                        List.of(spec),
                        0)
                .sparing(List.of(List.of(new FlatRange(frozen.offset(), frozen.offset() + 1))))
                .optimizers()
                .get(0)
                .decaying();

        long matrices = spec.shape().layout().parameters().stream()
                .filter(Parameter::isMatrix)
                .mapToLong(Parameter::size)
                .sum();
        assertThat(decaying).hasSizeLessThan(5 * 48);
        assertThat(decaying.stream()
                        .mapToLong(range -> range.to() - range.from())
                        .sum())
                .isEqualTo(matrices - frozen.size());
    }

    @Test
    void lanesAddUp() {
        assertThat(gradient().values()).isEqualTo(FloatBuffer.wrap(new float[] {2, -4, 0}));
        assertThat(gradient().partial().squaredNorm()).isEqualTo(20);
    }

    @Test
    void aCopyLeavesTheOldVersionAsItWas() {
        StateShard old = state();
        StateShard next = UPDATE.apply(old, ON_EXECUTORS, gradient());
        // The first step of Adam is the learning rate against the gradient's sign.
        assertThat(next.values().weights()).containsExactly(new float[] {0.5f, 2.5f, 3}, within(1e-6f));
        assertThat(next.updates()).isEqualTo(1);
        assertThat(old.values().weights()).containsExactly(1, 2, 3);
    }

    @Test
    void aNodeWithNothingToTrainOnStaysAsItIs() {
        ShardUpdate idle = new ShardUpdate(
                UPDATE.optimizers(),
                UPDATE.scales(),
                new double[] {Double.NaN},
                UPDATE.heads(),
                new ShardLayout(new long[] {3}, 1));
        StateShard old = state();
        StateShard next = idle.apply(old, ON_EXECUTORS, gradient());
        assertThat(next.values().weights()).containsExactly(1, 2, 3);
        assertThat(next.updates()).isZero();
    }

    @Test
    void anUpdateInPlaceGivesTheSameAndOnlyOnce() {
        StateShard old = state();
        StateShard other = state();
        StateShard next = UPDATE.apply(old, IN_ONE_PROCESS, gradient());
        assertThat(next.values().weights())
                .isEqualTo(
                        UPDATE.apply(other, ON_EXECUTORS, gradient()).values().weights());
        assertThatThrownBy(() -> IN_ONE_PROCESS.next(old))
                .isInstanceOf(LostStateException.class)
                .hasMessage("Cannot update shard 0 again: it was already updated in place");
    }

    /** AdamW's first update moves each weight by its learning rate. */
    @Test
    void theValueHeadMovesAtItsOwnRate() {
        OptimizerShard zeros = OptimizerShard.fresh(10, new float[3]);
        OptimizerShard next =
                new AdamW(RECIPE, List.of()).update(zeros, new float[] {1, 1, -1}, new AdamW.Update(1, 0.5, 1, 11, 4));
        assertThat(next.weights()).containsExactly(new float[] {-0.5f, -4, 4}, within(1e-5f));
    }
}
