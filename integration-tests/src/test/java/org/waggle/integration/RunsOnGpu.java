package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.io.IOException;
import java.nio.FloatBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.data.Precision;
import org.waggle.common.recipe.OptimizerRecipe;
import org.waggle.common.recipe.ScheduleRecipe;
import org.waggle.executor.engine.Activations;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.engine.DeviceShard;
import org.waggle.executor.engine.DeviceValues;
import org.waggle.executor.engine.GradientAccumulator;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.engine.TokenBatch;
import org.waggle.executor.engine.TokenDerivatives;
import org.waggle.executor.engine.TokenScores;
import org.waggle.executor.engine.optimizer.AdamW;
import org.waggle.executor.engine.optimizer.FlatRange;
import org.waggle.executor.engine.optimizer.OptimizerShard;
import org.waggle.executor.engine.runtime.Libtorch;
import org.waggle.executor.model.Model;
import org.waggle.executor.model.architecture.LlamaConfig;
import org.waggle.executor.model.policy.DummyModel;
import org.waggle.executor.model.policy.OpenPolicy;
import org.waggle.executor.model.policy.WeightPieces;

/** Tests that need a GPU, its driver and a CUDA build of libtorch, and fail without them. */
class RunsOnGpu {
    private static final TextShape SHAPE = new LlamaConfig(500, 64, 128, 6, 4, 2, 16, 256, 10_000, 1e-5, true).shape();

    @TempDir
    private Path folder;

    @BeforeAll
    static void aGpuIsThere() {
        assertThat(Libtorch.loaded().gpus()).as("GPUs that libtorch sees").isPositive();
    }

    /** Log-probabilities, and the gradient of their sum. */
    private record Numbers(float[] logp, float[] gradient) {}

    @Test
    void theNumbersAreThoseOfAProcessorAndTheSameTwice() {
        Numbers expected = numbers("none", Precision.FLOAT32);
        Numbers once = numbers("0", Precision.FLOAT32);
        // Factors of 11 bits.
        assertNear(once.logp(), expected.logp(), 1e-3);
        assertNear(once.gradient(), expected.gradient(), 1e-2);
        for (Precision precision : Precision.values()) {
            Numbers one = numbers("0", precision);
            Numbers two = numbers("0", precision);
            assertThat(two.logp()).isEqualTo(one.logp());
            assertThat(two.gradient()).isEqualTo(one.gradient());
        }
    }

    @Test
    void everyGpuPassesTheSelfTest() {
        Waggle.Outcome outcome =
                Waggle.spark("local[1]", "doctor", "--run", folder.resolve("a").toString());

        assertThat(outcome.code()).as(outcome.out()).isZero();
        assertThat(outcome.out()).contains("GPU 0, bfloat16: matches the CPU reference");
    }

    /** The GPU divides by a scalar by multiplying with its reciprocal, which rounds differently. */
    @Test
    void anUpdateIsNearThatOfAProcessor() {
        OptimizerShard shard = OptimizerShard.fresh(0, new float[] {1, -2, 3});
        AdamW optimizer = new AdamW(
                new OptimizerRecipe(
                        0.1, 0.9, 0.95, 1e-8, 0.1, 0, new ScheduleRecipe(ScheduleRecipe.Shape.CONSTANT, 0, 1)),
                List.of(new FlatRange(1, 9)));
        float[] gradient = {0.5f, -0.25f, 1e-3f};
        AdamW.Update update = new AdamW.Update(1, 0.1, 0.5);
        DeviceShard.Place gpu = new DeviceShard.Place(DeviceValues.newOwner(), 0, 1);
        DeviceShard held = gpu.hold(0, shard);
        held.update(optimizer, () -> FloatBuffer.wrap(gradient), update);
        assertNear(
                held.onHeap().weights(),
                optimizer.update(shard, gradient, update).weights(),
                1e-6);
        assertThat(held.firstMoment().measured().firstBad()).isEqualTo(-1);
        gpu.free();
    }

    /** A state that fits only several GPUs relies on this to give the weights of a run on one. */
    @Test
    void anUpdateWithTheHostsArithmeticIsBitwiseThatOfTheHost() {
        float[] weights = new float[10_000];
        float[] gradient = new float[weights.length];
        for (int i = 0; i < weights.length; i++) {
            weights[i] = (float) Math.sin(i);
            gradient[i] = (float) (Math.cos(i) * Math.pow(10, -(i % 25)));
        }
        AdamW optimizer = new AdamW(
                new OptimizerRecipe(
                        0.1, 0.9, 0.95, 1e-8, 0.1, 0, new ScheduleRecipe(ScheduleRecipe.Shape.CONSTANT, 0, 1)),
                List.of(new FlatRange(1, 5_000)));
        OptimizerShard expected = OptimizerShard.fresh(0, weights);
        DeviceShard.Place gpu =
                new DeviceShard.Place(DeviceValues.newOwner(), List.of(0), 1, DeviceShard.Arithmetic.AS_ON_HOST);
        DeviceShard held = gpu.hold(0, expected);

        for (int number = 1; number <= 3; number++) {
            AdamW.Update update = new AdamW.Update(number, 0.1, 0.7 / number);
            held.update(optimizer, () -> FloatBuffer.wrap(gradient), update);
            expected = optimizer.update(expected, gradient, update);
        }

        assertThat(held.weights().copy()).isEqualTo(expected.weights());
        assertThat(held.secondMoment().copy()).isEqualTo(expected.secondMoment());
        gpu.free();
    }

    @Test
    void theSameRunHasTheSameBytes() throws IOException {
        String recipe = Waggle.tiny(folder);
        RunFiles one = Waggle.trained(recipe, folder.resolve("one"));
        RunFiles two = Waggle.trained(recipe, folder.resolve("two"));
        int last = one.steps().get(one.steps().size() - 1);
        assertThat(two.model(last)).isEqualTo(one.model(last));
        assertThat(two.rollouts()).containsExactlyInAnyOrderElementsOf(one.rollouts());
    }

    private static void assertNear(float[] actual, float[] expected, double distance) {
        assertThat(actual).hasSameSizeAs(expected);
        double largest = 0;
        for (float each : expected) {
            largest = Math.max(largest, Math.abs(each));
        }
        for (int i = 0; i < actual.length; i++) {
            assertThat((double) actual[i]).isCloseTo(expected[i], within(distance * largest));
        }
    }

    private static Numbers numbers(String gpu, Precision precision) {
        Model model = Model.of(DummyModel.of(SHAPE));
        ComputeSettings settings = new ComputeSettings(Libtorch.gpu(gpu), 2, 2, 64, Activations.KEPT, precision);
        int size = Math.toIntExact(model.spec().parameters());
        try (OpenPolicy policy =
                        OpenPolicy.of(model.spec(), settings, new WeightPieces(model.base(), size, precision));
                GradientAccumulator sum = policy.policy().accumulator()) {
            TokenScores scores = sum.add(batch(), 1, scored -> derivatives(scored.logp().length));
            float[] gradient = new float[size];
            sum.slice(0, size).get(gradient);
            return new Numbers(scores.logp(), gradient);
        }
    }

    private static TokenDerivatives derivatives(int tokens) {
        float[] ones = new float[tokens];
        Arrays.fill(ones, 1);
        return new TokenDerivatives(ones, new float[tokens]);
    }

    /** Returns a batch with shared prompts and repeated tokens, so that gradient accumulations collide. */
    private static TokenBatch batch() {
        return TokenBatch.of(IntStream.range(0, 4)
                .mapToObj(family -> new TokenBatch.Family(
                        ids(family, 20),
                        IntStream.range(0, 8).mapToObj(i -> ids(i, 12)).toList()))
                .toList());
    }

    private static int[] ids(int first, int count) {
        return IntStream.range(0, count).map(i -> (first + i * i) % 7).toArray();
    }
}
