package org.waggle.executor.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.Precision;
import org.waggle.executor.engine.GradientPassProcess.Case;
import org.waggle.executor.engine.config.ModelConfig;
import org.waggle.executor.engine.network.Networks;
import org.waggle.executor.engine.runtime.CpuArithmetic;
import org.waggle.executor.engine.runtime.TorchRuntime;
import org.waggle.executor.model.architecture.LlamaConfig;

/** What a gradient pass is said to hold, and what it holds. */
class ActivationMemoryTest {
    private static final CpuArithmetic KERNELS = new CpuArithmetic(true, false);

    /** The input, then the results of the QKV projection, attention, its output, gate and up, and down. */
    private static final long KEPT = 8 + 16 + 8 + 8 + 32 + 8;

    /** Two norms, the gated values, the input of attention, and the stream after attention and after the layer. */
    private static final long REPEATED = 2 * 8 + 16 + 16 + 2 * 8;

    @Test
    void everyTensorThatALayerKeepsIsCounted() {
        TextShape shape = new LlamaConfig(100, 8, 16, 1, 2, 1, 4, 32, 10000, 1e-5, true).shape();
        // libtorch's attention adds a copy of its input, four scores for each value of a query, and their gradients.
        long layer = KEPT + REPEATED + (16 + 4 * 8) * 3 / 2;
        assertThat(shape.activationMemory(Precision.FLOAT32, CpuArithmetic.FALLBACK)
                        .layers(Activations.KEPT, 10))
                .isEqualTo(10 * 4 * layer);
        // Each layer's input, and the layer that is computed again.
        assertThat(shape.activationMemory(Precision.FLOAT32, CpuArithmetic.FALLBACK)
                        .layers(Activations.RECOMPUTED, 10))
                .isEqualTo(10 * 4 * (8 + layer));
        assertThat(shape.activationMemory(Precision.FLOAT32, CpuArithmetic.FALLBACK)
                        .head(7))
                .isEqualTo(7 * 100 * 4);
    }

    @Test
    void theKernelsKeepOnlyTheInputAndOutputOfAttention() {
        TextShape shape = new LlamaConfig(100, 8, 16, 1, 2, 1, 4, 32, 10000, 1e-5, true).shape();

        // Without bfloat16 instructions, the activations are float32 in either precision.
        assertThat(shape.activationMemory(Precision.BFLOAT16, KERNELS).layers(Activations.KEPT, 10))
                .isEqualTo(10 * 4 * (KEPT + REPEATED));
    }

    /** Compares eight layers with one, since the estimate also covers a backward pass that the measurement precedes. */
    @Test
    @Tag("slow")
    void whatIsCountedIsWhatAProcessGrowsBy() throws IOException {
        Case[] cases = Stream.of(false, true)
                .flatMap(headNorms -> Stream.of(Precision.values())
                        .flatMap(precision -> Stream.of(8, 1)
                                .map(layers -> GradientPassProcess.config(headNorms, layers)
                                        .shape())
                                .map(shape -> new Case(shape, precision, Activations.KEPT))))
                .toArray(Case[]::new);
        long[] grown = GradientPassProcess.growth(cases);
        for (int i = 0; i < cases.length; i += 2) {
            assertThat(grown[i] - grown[i + 1])
                    .as("case %d", i / 2)
                    .isCloseTo(estimate(cases[i]) - estimate(cases[i + 1]), withinPercentage(10));
        }
    }

    /** The estimate also covers the backward pass, which the measurement precedes. */
    @Test
    @Tag("slow")
    void otherLayersKeepALittleLessThanTheirEstimateAndFarLessWithCheckpointing() throws IOException {
        TextShape gpt2 = Networks.gpt2("'n_embd': 128, 'n_layer': 8, 'n_positions': 128, ");
        TextShape qwen35 = Networks.qwen35("""
                'num_hidden_layers': 4, 'full_attention_interval': 4, 'linear_num_key_heads': 1,
                'linear_num_value_heads': 2, 'linear_key_head_dim': 128, 'linear_value_head_dim': 128,
                """);
        TextShape llama = Networks.llama(GradientPassProcess.config(true, 8), Networks.LLAMA);
        Case[] cases = {
            new Case(gpt2, Precision.FLOAT32, Activations.KEPT),
            new Case(llama, Precision.FLOAT32, Activations.KEPT),
            new Case(gpt2, Precision.FLOAT32, Activations.RECOMPUTED),
            new Case(qwen35, Precision.FLOAT32, Activations.KEPT)
        };
        long[] grown = GradientPassProcess.growth(cases);
        assertThat((double) grown[0] / estimate(cases[0])).isBetween(0.75, 1.0);
        assertThat((double) grown[1] / estimate(cases[1])).isBetween(0.75, 1.0);
        assertThat(grown[2]).isLessThan(grown[0] / 5).isLessThan(estimate(cases[2]));
        assertThat((double) grown[3] / estimate(cases[3])).isBetween(0.75, 1.0);
    }

    @Test
    void softCappedAttentionCountsAllItsScoresOnlyWithoutKernels() {
        String config = "{\"model_type\": \"gemma2\", \"num_hidden_layers\": 2, \"num_attention_heads\": 8}";
        ModelShape shape = ModelConfig.read(config, "config.json");
        // One layer and half a layer of gradients; 8 heads with two tensors of 1,000 more keys for each token.
        assertThat(quadratic(shape.activationMemory(Precision.FLOAT32, CpuArithmetic.FALLBACK)))
                .isEqualTo((long) (1.5 * 8 * 2 * 1000 * 2000 * Float.BYTES));
        assertThat(quadratic(shape.activationMemory(Precision.FLOAT32, KERNELS)))
                .isZero();
    }

    private static long quadratic(ActivationMemory memory) {
        return memory.layers(Activations.KEPT, 2000) - 2 * memory.layers(Activations.KEPT, 1000);
    }

    private static long estimate(Case measured) {
        return measured.shape()
                .activationMemory(measured.precision(), TorchRuntime.instance().arithmetic())
                .layers(measured.activations(), GradientPassProcess.TOKENS);
    }
}
