package org.waggle.executor.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.nio.FloatBuffer;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.Seed;
import org.waggle.common.recipe.OptimizerRecipe;
import org.waggle.common.recipe.ScheduleRecipe;
import org.waggle.executor.engine.optimizer.AdamW;
import org.waggle.executor.engine.optimizer.FlatRange;
import org.waggle.executor.engine.optimizer.OptimizerShard;

/** What a GPU does with the state, on a processor: the same calls of the same script. */
class DeviceShardTest {
    private static final long START = 1_000;

    /** More than the script takes at once. */
    private static final int LENGTH = (1 << 22) + 77;

    private static final AdamW OPTIMIZER = new AdamW(
            new OptimizerRecipe(3e-3, 0.9, 0.95, 1e-8, 0.1, 0, new ScheduleRecipe(ScheduleRecipe.Shape.CONSTANT, 0, 1)),
            List.of(new FlatRange(0, 900), new FlatRange(990, 1_010), new FlatRange(2_000, 1L << 40)));

    private final DeviceShard.Place place = new DeviceShard.Place(DeviceValues.newOwner(), -1, 2);

    @AfterEach
    void free() {
        place.free();
    }

    private static float[] values(String name, int length, double size) {
        Seed seed = new Seed(1).at(name);
        float[] values = new float[length];
        for (int i = 0; i < length; i++) {
            values[i] = (float) (size * (seed.at(i).uniform() - 0.5));
        }
        return values;
    }

    private static void assertSame(OptimizerShard actual, OptimizerShard expected) {
        assertThat(actual.start()).isEqualTo(expected.start());
        assertThat(actual.weights()).isEqualTo(expected.weights());
        assertThat(actual.firstMoment()).isEqualTo(expected.firstMoment());
        assertThat(actual.secondMoment()).isEqualTo(expected.secondMoment());
    }

    @Test
    @Tag("slow")
    void updatesGiveTheBitsOfThoseInArrays() {
        OptimizerShard expected = OptimizerShard.fresh(START, values("weights", LENGTH, 0.1));
        DeviceShard held = place.hold(3, expected);
        assertSame(held.onHeap(), expected);
        for (int number = 1; number <= 3; number++) {
            float[] gradient = values("gradient" + number, LENGTH, 1e-2 * number);
            AdamW.Update update =
                    new AdamW.Update(number, 3e-3 / number, 1.0 / number, START + (number - 1) * (LENGTH - 9L), 0.1);
            expected = OPTIMIZER.update(expected, gradient, update);
            held.update(OPTIMIZER, () -> FloatBuffer.wrap(gradient), update);
        }
        assertSame(held.onHeap(), expected);
    }

    @Test
    void aShardTakesTheMemoryOfItsNumberAndEachIsFreed() {
        DeviceShard first = place.hold(0, OptimizerShard.fresh(0, new float[] {1, 2}));
        DeviceShard other = place.hold(1, OptimizerShard.fresh(2, new float[] {3}));
        place.hold(0, OptimizerShard.fresh(0, new float[] {5, 6}));
        assertThat(first.weights().copy()).containsExactly(5, 6);
        assertThat(other.weights().copy()).containsExactly(3);

        place.free();

        assertThatThrownBy(() -> first.weights().copy()).hasMessage("Values on a device were freed");
        assertThatThrownBy(() -> other.secondMoment().copy()).hasMessage("Values on a device were freed");
    }

    @Test
    @Tag("slow")
    void gradientsAreAddedAndMeasured() {
        DeviceValues sum =
                place.hold(0, OptimizerShard.fresh(0, values("one", LENGTH, 1))).weights();
        DeviceValues part =
                place.hold(1, OptimizerShard.fresh(0, values("two", LENGTH, 1))).weights();
        float[] expected = sum.copy();
        float[] added = part.copy();
        double squares = 0;
        for (int i = 0; i < LENGTH; i++) {
            expected[i] += added[i];
            squares += (double) expected[i] * expected[i];
        }
        sum.add(part);
        assertThat(sum.copy()).isEqualTo(expected);
        assertThat(sum.measured().firstBad()).isEqualTo(-1);
        assertThat(sum.measured().squares() / squares).isCloseTo(1, within(1e-12));
    }

    /** In float32, (1e8 + 3) + 3 is 1e8, whereas 1e8 + (3 + 3) is not. */
    @Test
    void partsAreAddedInTheirOrderWhereverTheSumEndsUp() {
        for (int gpu : new int[] {-1, 5}) {
            List<DeviceValues> parts = List.of(hold(0, 1e8f, 1), hold(1, 3, 2), hold(2, 3, 4));

            DeviceValues sum = DeviceValues.sum(parts, gpu);

            assertThat(sum).isEqualTo(parts.get(gpu == -1 ? 0 : 2));
            assertThat(sum.copy()).containsExactly(1e8f, 7);
        }
    }

    private DeviceValues hold(int number, float... values) {
        return place.hold(number, OptimizerShard.fresh(0, values)).weights();
    }

    @Test
    void theFirstValueThatIsNotFiniteIsFound() {
        float[] values = new float[9_003];
        values[0] = Float.MAX_VALUE;
        assertThat(place.hold(0, OptimizerShard.fresh(0, values))
                        .weights()
                        .measured()
                        .firstBad())
                .isEqualTo(-1);
        values[9_001] = Float.NaN;
        values[9_002] = Float.NEGATIVE_INFINITY;
        assertThat(place.hold(0, OptimizerShard.fresh(0, values))
                        .weights()
                        .measured()
                        .firstBad())
                .isEqualTo(9_001);
    }

    @Test
    void anEmptyShardStaysEmpty() {
        DeviceShard empty = place.hold(0, OptimizerShard.fresh(7, new float[0]));
        empty.update(OPTIMIZER, () -> FloatBuffer.allocate(0), new AdamW.Update(1, 1e-3, 1));
        assertThat(empty.onHeap().weights()).isEmpty();
        assertThat(empty.weights().measured()).isEqualTo(new DeviceValues.Measured(0, -1));
    }
}
