package org.waggle.executor.engine.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.util.Arrays;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.data.Precision;
import org.waggle.executor.engine.Activations;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.engine.DecodingMemory;
import org.waggle.executor.engine.GradientAccumulator;
import org.waggle.executor.engine.Policy;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.engine.TokenBatch;
import org.waggle.executor.engine.TokenBatch.Family;
import org.waggle.executor.engine.TokenDerivatives;

/** Qwen3.5's convolution and delta rule on packed roots and branches. */
class RecurrentLayersTest {
    /** Roots and branches that are shorter than the convolution, fill a chunk exactly, or span several. */
    private static final List<Family> FAMILIES =
            List.of(family(1, 3, 2), family(130, 70, 1, 5), family(5, 9), family(2, 65, 4), family(64, 2, 6));

    private record Pass(double[] logp, float[] gradient) {}

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    @Tag("slow")
    void sharedPromptsAndPaddingChangeNeitherScoresNorGradients(int kernel) {
        TextShape shape = Networks.qwen35("'linear_conv_kernel_dim': %d,".formatted(kernel));
        List<TokenBatch> singles = FAMILIES.stream()
                .flatMap(family ->
                        family.completions().stream().map(tokens -> new Family(family.prompt(), List.of(tokens))))
                .map(single -> TokenBatch.of(List.of(single)))
                .toList();

        Pass alone = pass(shape, Activations.KEPT, singles);
        Pass packed = pass(shape, Activations.KEPT, List.of(TokenBatch.of(FAMILIES)));

        assertThat(packed.logp()).containsExactly(alone.logp(), within(1e-4));
        assertThat(shape.layout().parameters()).allSatisfy(parameter -> {
            float largest = 0;
            float error = 0;
            for (int i = (int) parameter.offset(); i < parameter.offset() + parameter.size(); i++) {
                largest = Math.max(largest, Math.abs(alone.gradient()[i]));
                error = Math.max(error, Math.abs(alone.gradient()[i] - packed.gradient()[i]));
            }
            assertThat(error).isLessThan(1e-4f * largest);
        });
    }

    @Test
    void gradientCheckpointingChangesNoBit() {
        List<TokenBatch> batch = List.of(TokenBatch.of(FAMILIES));
        assertThat(pass(Networks.qwen35(""), Activations.RECOMPUTED, batch).gradient())
                .isEqualTo(pass(Networks.qwen35(""), Activations.KEPT, batch).gradient());
    }

    @Test
    void onlyAttentionGrowsWithTheLengthAndTheStateStaysInFloat32() {
        DecodingMemory memory = Networks.qwen35("").decodingMemory(Precision.BFLOAT16);
        // One layer of a key and a value; two layers of four matrices and three inputs of the convolution.
        assertThat(memory.bytesPerToken()).isEqualTo(2 * 16 * 2);
        assertThat(memory.bytesPerSlot()).isEqualTo(2 * (4 * 16 * 8 + 3 * 96) * 4);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'attn_output_gate': false | unsupported attn_output_gate: false (supported: true)
            'layer_types': ['mamba'] | unsupported layer type: mamba (supported: full_attention, linear_attention)
            'layer_types': [] | layer_types is [] (must be a list of 3 types, one per layer)
            'linear_num_key_heads': 3 | linear_num_value_heads is 4 (must be a multiple of linear_num_key_heads, 3)
            """)
    void anUnsupportedSettingIsRefusedByName(String key, String message) {
        assertThatThrownBy(() -> Networks.qwen35(key + ",")).hasMessage("Cannot read config.json: " + message);
    }

    /** Returns the log-probabilities of all batches, and the gradient of their sum. */
    private static Pass pass(TextShape shape, Activations activations, List<TokenBatch> batches) {
        ComputeSettings settings = new ComputeSettings(OptionalInt.empty(), 1, 1, 64, activations, Precision.FLOAT32);
        try (Policy policy = shape.open(
                        settings,
                        TestPolicies.source(Networks.values(shape.layout().parameters())));
                GradientAccumulator sum = policy.accumulator()) {
            double[] logp = batches.stream()
                    .map(batch ->
                            sum.add(batch, 1, scores -> ones(batch.scored())).logp())
                    .flatMapToDouble(row -> IntStream.range(0, row.length).mapToDouble(i -> row[i]))
                    .toArray();
            return new Pass(
                    logp, TestPolicies.floats(sum.slice(0, shape.layout().size())));
        }
    }

    private static TokenDerivatives ones(int count) {
        float[] ones = new float[count];
        Arrays.fill(ones, 1);
        return new TokenDerivatives(ones, new float[count], new float[0][]);
    }

    private static Family family(int prompt, int... completions) {
        return new Family(
                tokens(prompt),
                IntStream.of(completions).mapToObj(RecurrentLayersTest::tokens).toList());
    }

    private static int[] tokens(int count) {
        return IntStream.range(0, count).map(i -> (count + 5 * i * i) % 37).toArray();
    }
}
