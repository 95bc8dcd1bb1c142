package org.waggle.executor.engine.decoding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.waggle.common.data.BFloat16;
import org.waggle.common.data.Precision;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.common.spi.DecodingSession;
import org.waggle.executor.engine.Activations;
import org.waggle.executor.engine.AdapterLayout;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.engine.DecodingSpec;
import org.waggle.executor.engine.GradientAccumulator;
import org.waggle.executor.engine.Policy;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.engine.TokenBatch;
import org.waggle.executor.engine.TokenDerivatives;
import org.waggle.executor.engine.network.TestPolicies;
import org.waggle.executor.engine.runtime.Libtorch;
import org.waggle.executor.model.architecture.LlamaConfig;
import org.waggle.executor.text.tokenizer.Tokenizer;

/** Computing in bfloat16, beside float32 with the same, rounded weights. */
class PrecisionTest {
    private static final ComputeSettings HALF =
            new ComputeSettings(OptionalInt.empty(), 1, 1, 7, Activations.KEPT, Precision.BFLOAT16);
    private static final TextShape PLAIN = new LlamaConfig(37, 32, 48, 2, 4, 2, 8, 256, 10000, 1e-5, true).shape();
    private static final int[] IDS = IntStream.range(0, 40).map(i -> i * 7 % 37).toArray();

    static List<TextShape> shapes() {
        return List.of(PLAIN, TestPolicies.EVERYTHING, TestPolicies.VARIANT);
    }

    @ParameterizedTest
    @MethodSource("shapes")
    void logProbabilitiesAreNearThoseOfFloat32(TextShape shape) {
        float[] full = logp(shape, TestPolicies.ONE_THREAD);
        float[] half = logp(shape, HALF);
        double sum = 0;
        for (int i = 0; i < full.length; i++) {
            assertThat(half[i]).isCloseTo(full[i], within(0.15f));
            sum += Math.abs(half[i] - full[i]);
        }
        assertThat(sum / full.length).isBetween(Libtorch.loaded().bfloat16() ? 1e-6 : 0, 0.02);
    }

    @ParameterizedTest
    @MethodSource("shapes")
    void gradientsAreFloat32AndPointWhereThoseOfFloat32Do(TextShape shape) {
        float[] full = gradient(shape, TestPolicies.ONE_THREAD);
        float[] half = gradient(shape, HALF);
        double product = 0;
        double fullNorm = 0;
        double halfNorm = 0;
        for (int i = 0; i < full.length; i++) {
            product += (double) full[i] * half[i];
            fullNorm += (double) full[i] * full[i];
            halfNorm += (double) half[i] * half[i];
        }
        assertThat(product / Math.sqrt(fullNorm * halfNorm)).isGreaterThan(0.999);
        assertThat(Math.sqrt(halfNorm / fullNorm)).isCloseTo(1, within(0.02));
    }

    @ParameterizedTest
    @MethodSource("shapes")
    void whatIsDrawnThroughTheCacheIsScoredNearly(TextShape shape) {
        int[] prompt = {3, 1, 4, 1, 5};
        int[] tokens = Arrays.copyOf(prompt, 25);
        float[] drawn = new float[20];
        try (GeneratingPolicy policy = open(shape, HALF);
                Tokenizer tokenizer = TestPolicies.goldenTokenizer();
                CachedDecoding session = CachedDecoding.open(policy, new DecodingSpec(tokenizer, 4, 40));
                DecodingSession.Prefix prefix = session.prefill(List.of(prompt))) {
            session.seat(prefix, new int[] {0}, new int[] {0});
            for (int i = 0; i < drawn.length; i++) {
                DecodingSession.Draw draw = session.step(
                        new int[] {0}, new float[] {(i * 0.37f) % 1}, new SamplingSettings(1, 0, 1, 0, 20));
                tokens[prompt.length + i] = draw.tokens()[0];
                drawn[i] = draw.logpPolicy()[0];
            }
            float[] scored = policy.score(TokenBatch.of(List.of(tokens), new int[] {prompt.length}), 1)
                    .logp();
            for (int i = 0; i < drawn.length; i++) {
                assertThat(drawn[i]).isCloseTo(scored[i], within(0.1f));
            }
        }
    }

    @Test
    void anAdapterBesideTheBaseEqualsMergedWeights() {
        Lora lora = new Lora(1, 2, List.of("v_proj", "down_proj"));
        AdapterLayout layout = AdapterLayout.of(PLAIN, lora);
        float[] base = TestPolicies.randomValues(PLAIN, 0.2);
        float[] adapter = new float[(int) layout.size()];
        for (int i = 0; i < adapter.length; i++) {
            adapter[i] = 0.3f * (float) Math.sin(i);
        }
        TokenBatch batch = TokenBatch.of(List.of(IDS), new int[] {1});
        try (GeneratingPolicy frozen = TestPolicies.open(PLAIN, TestPolicies.ONE_THREAD, TestPolicies.source(base));
                Policy adapted = frozen.adapted(lora, TestPolicies.source(adapter));
                GeneratingPolicy expected = TestPolicies.open(
                        PLAIN, TestPolicies.ONE_THREAD, TestPolicies.source(merged(base, adapter, layout.cuts())))) {
            assertThat(adapted.score(batch, 1).logp())
                    .containsExactly(expected.score(batch, 1).logp(), within(2e-5f))
                    .isNotEqualTo(frozen.score(batch, 1).logp());
        }
    }

    /** W + 2 B A, for a rank of 1. */
    private static float[] merged(float[] base, float[] adapter, long[] cuts) {
        float[] merged = base.clone();
        for (int i = 0; i < cuts.length; i += 9) {
            int columns = (int) cuts[i + 2];
            for (int at = 0; at < cuts[i + 1] * columns; at++) {
                int w = (int) cuts[i] + at;
                float a = adapter[(int) cuts[i + 3] + at % columns];
                float b = adapter[(int) cuts[i + 6] + at / columns];
                merged[w] = base[w] + b * a * 2;
            }
        }
        return merged;
    }

    private static float[] logp(TextShape shape, ComputeSettings settings) {
        try (GeneratingPolicy policy = open(shape, settings)) {
            return policy.score(TokenBatch.of(List.of(IDS), new int[] {1}), 1).logp();
        }
    }

    private static float[] gradient(TextShape shape, ComputeSettings settings) {
        try (GeneratingPolicy policy = open(shape, settings);
                GradientAccumulator sum = policy.accumulator()) {
            TokenBatch batch = TokenBatch.of(List.of(IDS), new int[] {1});
            for (int i = 0; i < 2; i++) {
                sum.add(batch, 1, scores -> {
                    float[] ones = new float[batch.scored()];
                    Arrays.fill(ones, -1f / batch.scored());
                    return new TokenDerivatives(ones, new float[batch.scored()]);
                });
            }
            return TestPolicies.floats(sum.slice(0, policy.shape().layout().size()));
        }
    }

    private static GeneratingPolicy open(TextShape shape, ComputeSettings settings) {
        return open(shape, TestPolicies.randomValues(shape, 0.2), settings);
    }

    private static GeneratingPolicy open(TextShape shape, float[] values, ComputeSettings settings) {
        boolean half = settings.precision() == Precision.BFLOAT16;
        ByteBuffer bytes = ByteBuffer.allocate(
                        values.length * settings.precision().bytes())
                .order(ByteOrder.LITTLE_ENDIAN);
        for (float value : values) {
            short bits = BFloat16.round(value);
            if (half) {
                bytes.putShort(bits);
            } else {
                bytes.putFloat(BFloat16.widen(bits));
            }
        }
        return TestPolicies.open(shape, settings, sink -> sink.fill(0, bytes.flip()));
    }
}
