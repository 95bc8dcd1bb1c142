package org.waggle.executor.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ai.djl.Device;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.architecture.Weight;
import org.waggle.common.architecture.Weight.Role;
import org.waggle.common.data.Precision;
import org.waggle.common.failure.RunException;
import org.waggle.executor.engine.config.ModelConfig;
import org.waggle.executor.engine.network.TestPolicies;
import org.waggle.executor.engine.runtime.TorchRuntime;
import org.waggle.executor.model.architecture.LlamaConfig;

/** The flat vector of parameters. */
class ParameterLayoutTest {
    private static final TextShape UNTIED = new LlamaConfig(10, 8, 6, 2, 4, 2, 4, 32, 10000, 1e-5, false).shape();

    @Test
    void parametersLieOneAfterTheOther() {
        ParameterLayout layout = UNTIED.layout();
        long next = 0;
        for (ParameterLayout.Parameter parameter : layout.parameters()) {
            assertThat(parameter.offset()).as(parameter.name()).isEqualTo(next);
            next += parameter.size();
        }
        // embeddings and head 2 * 80; a layer 16*8 + 2 * 8*8 + 8*16 + 3 * 6*8 + 2 * 8 = 544; last norm 8
        assertThat(layout.size()).isEqualTo(next).isEqualTo(160 + 2 * 544 + 8);
    }

    @ParameterizedTest
    @ValueSource(strings = {"llama-tied", "llama-untied-llama3-rope-biased", "llama-linear-rope-wide-head", "qwen3"})
    void namesAndShapesAreThoseOfTheReferenceModel(String model) {
        GoldenTensors golden = GoldenTensors.open("models/" + model + "/model.safetensors");
        TextShape shape = ModelConfig.read(GoldenTensors.text("models/" + model + "/config.json"), "config.json");
        for (ParameterLayout.Parameter parameter : shape.layout().parameters()) {
            assertThat(parameter.shape())
                    .as(parameter.name())
                    .isEqualTo(java.util.Arrays.stream(golden.shape(parameter.name()))
                            .boxed()
                            .toList());
        }
        assertThat(shape.layout().parameters()).hasSize(golden.size());
    }

    @Test
    void aLlamaHasTheOrderOfReleasedOptimizerStates() {
        List<String> layer = Stream.of("""
                input_layernorm.weight self_attn.q_proj.weight self_attn.k_proj.weight self_attn.v_proj.weight
                self_attn.o_proj.weight post_attention_layernorm.weight
                mlp.gate_proj.weight mlp.up_proj.weight mlp.down_proj.weight
                self_attn.q_proj.bias self_attn.k_proj.bias self_attn.v_proj.bias self_attn.o_proj.bias
                mlp.gate_proj.bias mlp.up_proj.bias mlp.down_proj.bias self_attn.q_norm.weight self_attn.k_norm.weight
                """.split("\\s+")).toList();
        List<String> expected = new ArrayList<>(List.of("model.embed_tokens.weight"));
        layer.forEach(name -> expected.add("model.layers.0." + name));
        layer.forEach(name -> expected.add("model.layers.1." + name));
        expected.addAll(List.of("model.norm.weight", "lm_head.weight", "score.weight", "score.bias"));

        assertThat(TestPolicies.EVERYTHING
                        .withValues(1)
                        .withValueBias()
                        .layout()
                        .parameters())
                .map(ParameterLayout.Parameter::name)
                .isEqualTo(expected);
    }

    @Test
    void aConvolutionKernelIsAMatrixWithOneRowPerOutputChannel() {
        ParameterLayout layout = new ParameterLayout.Builder()
                .fused(new Weight("conv.weight", List.of(8, 4, 3, 3), Role.OTHER))
                .fused(new Weight("conv.bias", List.of(8), Role.OTHER))
                .build();
        assertThat(layout.parameters())
                .extracting(ParameterLayout.Parameter::isMatrix)
                .containsExactly(true, false);
        assertThat(layout.cuts()).containsExactly(0, 8, 36, 288, 8, 0);
        assertThat(layout.size()).isEqualTo(296);
    }

    @Test
    void tiedEmbeddingsHaveNoHead() {
        TextShape tied = new LlamaConfig(10, 8, 6, 2, 4, 2, 4, 32, 10000, 1e-5, true).shape();
        assertThat(tied.layout().parameters())
                .extracting(ParameterLayout.Parameter::name)
                .doesNotContain("lm_head.weight");
    }

    @Test
    void weightsGivenInPiecesAreReadBack() {
        float[] values = TestPolicies.randomValues(UNTIED, 1);
        byte[] bytes = TestPolicies.bytes(values).array();
        WeightSource pieces = sink -> {
            for (int from : List.of(500, 0, 1000)) {
                int to = from == 1000 ? values.length : from + 500;
                ByteBuffer piece = ByteBuffer.allocateDirect((to - from) * Float.BYTES);
                sink.fill(
                        from,
                        piece.put(bytes, from * Float.BYTES, piece.capacity()).flip());
            }
        };
        try (var manager = TorchRuntime.instance().manager(Device.cpu())) {
            FlatVector flat = new FlatVector(manager, 1, Precision.FLOAT32, values.length);
            flat.load(pieces);
            assertThat(TestPolicies.floats(flat.slice(0, values.length))).isEqualTo(values);
            assertThat(TestPolicies.floats(flat.slice(7, 9))).containsExactly(values[7], values[8]);
        }
    }

    @Test
    void missingWeightsAndWeightsOutOfRangeAreRefused() {
        assertThatThrownBy(() -> TestPolicies.open(UNTIED, TestPolicies.ONE_THREAD, TestPolicies.source(new float[5])))
                .isInstanceOf(RunException.class)
                .hasMessage("Cannot open the policy: its source gave 5 values (must be 1256)");
        assertThatThrownBy(
                        () -> TestPolicies.open(UNTIED, TestPolicies.ONE_THREAD, TestPolicies.source(new float[1257])))
                .isInstanceOf(RunException.class)
                .hasMessageContaining("Invalid range: [0, 1257)");
    }
}
