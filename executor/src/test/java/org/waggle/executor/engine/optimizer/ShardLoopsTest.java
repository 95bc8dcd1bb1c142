package org.waggle.executor.engine.optimizer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.FloatBuffer;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.waggle.common.data.BFloat16;
import org.waggle.common.data.Seed;
import org.waggle.executor.engine.runtime.TorchRuntime;

/** Java's loops and those of the CPU kernels, against the formulas applied to one value at a time. */
class ShardLoopsTest {
    /** Around the sizes of a vector, a window and a piece. */
    private static final int[] LENGTHS = {0, 1, 7, 17, 2_048, 2_049, 8_191, 20_011};

    private static final int SKIPPED = 3;
    private static final AdamStep STEP = new AdamStep(0.999f, 0.37f, 0.1f, 0.999f, 0.001f, -0.01f, 0.0447f, 1e-8f);

    static Stream<Arguments> loopsAndMemories() {
        TorchRuntime.instance();
        return Stream.of(new JavaLoops(), ShardLoops.fastest())
                .flatMap(loops -> Stream.of(Arguments.of(loops, true), Arguments.of(loops, false)));
    }

    /** Returns values of all magnitudes down to subnormal ones. */
    private static float[] values(int length, String name) {
        float[] values = new float[length];
        Seed seed = new Seed(length).at(name);
        for (int i = 0; i < length; i++) {
            values[i] = (float) Math.scalb(seed.at(i).uniform() - 0.5, i % 5 == 0 ? 10 - i % 150 : 0);
        }
        return values;
    }

    /** Returns a copy that does not begin at the start of its memory. */
    private static FloatBuffer buffer(float[] values, boolean isDirect) {
        int size = SKIPPED + values.length;
        FloatBuffer all = isDirect
                ? ByteBuffer.allocateDirect(size * Float.BYTES)
                        .order(ByteOrder.nativeOrder())
                        .asFloatBuffer()
                : FloatBuffer.allocate(size);
        return all.put(SKIPPED, values).slice(SKIPPED, values.length);
    }

    @Test
    void theKernelsAreUsedOnceTheyAreLoaded() {
        boolean isLoaded = TorchRuntime.instance().kernels().isLoaded();

        assertThat(ShardLoops.fastest()).isInstanceOf(isLoaded ? ShardKernels.class : JavaLoops.class);
    }

    @ParameterizedTest
    @MethodSource("loopsAndMemories")
    void partsAndSquaresAreAddedInOrder(ShardLoops loops, boolean isDirect) {
        for (int length : LENGTHS) {
            float[] first = values(length, "first");
            float[] second = values(length, "second");
            float[] third = values(length, "third");
            FloatBuffer sum = buffer(first, isDirect);

            loops.add(sum, List.of(buffer(second, isDirect)));
            double squares = loops.addAndMeasure(sum, List.of(buffer(third, !isDirect), buffer(second, isDirect)));

            IntStream.range(0, length).forEach(i -> first[i] = ((first[i] + second[i]) + third[i]) + second[i]);
            assertThat(sum).isEqualTo(FloatBuffer.wrap(first));
            assertThat(squares).isEqualTo(GradientNorm.sumOfSquares(0, first, length));
        }
    }

    @ParameterizedTest
    @MethodSource("loopsAndMemories")
    void valuesAreRoundedToTheNearestBfloat16(ShardLoops loops, boolean isDirect) {
        float[] special = {Float.NaN, Float.MAX_VALUE, Float.NEGATIVE_INFINITY, -0f, 1 + 0x1p-8f, 1 + 0x3p-8f};
        Stream.concat(Stream.of(special), IntStream.of(LENGTHS).mapToObj(length -> values(length, "weights")))
                .forEach(values -> {
                    ByteBuffer bytes =
                            ByteBuffer.allocate(SKIPPED + 2 * values.length).position(SKIPPED);

                    loops.round(buffer(values, isDirect), bytes);

                    short[] bits = new short[values.length];
                    bytes.order(ByteOrder.LITTLE_ENDIAN).asShortBuffer().get(bits);
                    assertThat(bits).isEqualTo(BFloat16.round(values, 0, values.length));
                });
    }

    @ParameterizedTest
    @MethodSource("loopsAndMemories")
    void adamWRoundsEachOperationAndLeavesOtherValuesAlone(ShardLoops loops, boolean isDirect) {
        for (int length : LENGTHS) {
            float[] gradient = values(length, "gradient");
            int size = length + 2 * SKIPPED;
            OptimizerShard shard = new OptimizerShard(0, values(size, "w"), values(size, "m"), values(size, "v"));
            IntStream.range(0, size).forEach(i -> shard.secondMoment()[i] *= shard.secondMoment()[i]);
            OptimizerShard expected = shard.copy();
            IntStream.range(0, length).forEach(i -> update(expected, SKIPPED + i, gradient[i]));
            OptimizerShard other = shard.copy();

            loops.adamw(other, shard, SKIPPED, buffer(gradient, isDirect), STEP);
            loops.adamw(shard, shard, SKIPPED, buffer(gradient, isDirect), STEP);

            for (OptimizerShard updated : List.of(other, shard)) {
                assertThat(updated.weights()).isEqualTo(expected.weights());
                assertThat(updated.firstMoment()).isEqualTo(expected.firstMoment());
                assertThat(updated.secondMoment()).isEqualTo(expected.secondMoment());
            }
        }
    }

    private static void update(OptimizerShard shard, int i, float slope) {
        float g = slope * STEP.scale();
        float m = shard.firstMoment()[i] + STEP.firstShare() * (g - shard.firstMoment()[i]);
        float v = shard.secondMoment()[i] * STEP.secondKeep() + STEP.secondShare() * g * g;
        shard.firstMoment()[i] = m;
        shard.secondMoment()[i] = v;
        shard.weights()[i] *= STEP.decay();
        shard.weights()[i] += STEP.size() * m / ((float) Math.sqrt(v) / STEP.correction() + STEP.epsilon());
    }

    @Test
    void aPartOfAnotherLengthIsRefusedBeforeAnyMemoryIsRead() {
        assertThatThrownBy(() -> ShardLoops.fastest().add(FloatBuffer.allocate(3), List.of(FloatBuffer.allocate(2))))
                .hasMessage("Invalid part of a gradient (must have 3 values)");
    }
}
