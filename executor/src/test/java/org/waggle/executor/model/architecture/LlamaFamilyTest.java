package org.waggle.executor.model.architecture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.architecture.ConfigNode;
import org.waggle.common.architecture.RopeScaling;
import org.waggle.common.architecture.RotaryEmbedding;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Json;
import org.waggle.executor.engine.GoldenTensors;
import org.waggle.executor.engine.config.Architectures;
import org.waggle.executor.engine.config.ModelConfig;

/** Expected values are those of transformers' config classes. */
class LlamaFamilyTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            mistral | 'use_cache': true | [4096, 4096, 4096, 4096]
            mistral | 'sliding_window': null | [0, 0, 0, 0]
            qwen2   | 'sliding_window': 8, 'max_window_layers': 1 | [0, 0, 0, 0]
            qwen2   | 'use_sliding_window': true | [0, 0, 0, 0]
            qwen3   | 'use_sliding_window': true, 'max_window_layers': 3 | [0, 0, 0, 4096]
            smollm3 | 'use_sliding_window': true, 'sliding_window': 8, 'no_rope_layer_interval': 2 | [0, 8, 0, 8]
            phi3    | 'sliding_window': 2047 | [2047, 2047, 2047, 2047]
            phi3    | 'sliding_window': 262144 | [0, 0, 0, 0]
            llama   | 'sliding_window': 8 | [0, 0, 0, 0]
            """)
    void eachFamilyChoosesItsSlidingLayers(String type, String keys, String windows) {
        assertThat(read(type, keys).variant().windows()).hasToString(windows);
    }

    @ParameterizedTest
    @CsvSource({"llama, 64, 2048", "mistral, 8, 131072", "qwen2, 32, 32768", "smollm3, 4, 32768", "phi3, 64, 4096"})
    void anAbsentKeyHasTheFamilysDefaultButNullDoesNot(String type, int keyValueHeads, int positions) {
        assertThat(read(type, "'use_cache': true"))
                .extracting(LlamaConfig::keyValueHeads, LlamaConfig::maxPositions)
                .containsExactly(keyValueHeads, positions);
        assertThat(read(type, "'num_key_value_heads': null").keyValueHeads()).isEqualTo(64);
    }

    @ParameterizedTest
    @CsvSource({"longrope", "su", "yarn"})
    void longRopeEndsAtTheOriginalContextLength(String name) {
        LlamaConfig shape = read(
                "phi3",
                "'max_position_embeddings': 131072, 'rope_scaling': {'type': '%s', 'short_factor': [1, 2]}"
                        .formatted(name));
        assertThat(shape.rotary().scaling()).isInstanceOf(RopeScaling.LongRope.class);
        assertThat(shape.maxPositions()).isEqualTo(4096);
    }

    @Test
    void yarnExtendsTheContextLength() {
        assertThat(read("qwen2", "'rope_scaling': {'type': 'yarn', 'factor': 4}")
                        .maxPositions())
                .isEqualTo(131_072);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            mistral | 'sliding_window': 0 | sliding_window is 0 (must be in [1,
            mistral | 'layer_types': ['full_attention'] | must be a list of 4 types
            mistral | 'layer_types': ['chunked_attention'] | unsupported layer type: chunked_attention
            mistral | 'is_causal': false | unsupported is_causal: false
            mistral | 'per_layer_config': {'1': {'sliding_window': 4}} | unsupported per_layer_config
            qwen3   | 'layer_types': ['sliding_attention'] | the model has no sliding window
            qwen3   | 'rope_scaling': {'type': 'yarn', 'factor': -1} | Invalid factor: -1.0
            qwen3   | 'rope_scaling': {'type': 'yarn'} | factor is missing
            smollm3 | 'no_rope_layers': [1, 0] | must be a list of 4 integers
            phi3    | 'partial_rotary_factor': 0.75 | partial_rotary_factor: 3 (must be even
            phi3    | 'rope_scaling': {'type': 'longrope', 'short_factor': [1]} | short_factor: 1 values (must be 2)
            granite | 'logits_scaling': 0 | logits_scaling is 0 (must be > 0)
            granitemoehybrid | 'num_local_experts': 0, 'layer_types': ['attention'] | attention for each of the 4 layers
            ministral3 | 'rope_parameters': {'rope_type': 'default'} | llama_4_scaling_beta is missing
            ministral3 | 'rope_parameters': {'llama_4_scaling_beta': -1} | llama_4_scaling_beta is -1 (must be >= 0)
            """)
    void aSettingThatCannotBeComputedIsNamed(String type, String keys, String message) {
        assertThatThrownBy(() -> ModelConfig.read(json(type, keys), "config.json"))
                .isInstanceOf(RunException.class)
                .hasMessageStartingWith("Cannot read config.json: ")
                .hasMessageContaining(message);
    }

    @Test
    void biasesAndStretchedRotaryEmbeddingsAreRead() {
        LlamaConfig config = golden("llama-untied-llama3-rope-biased");
        assertThat(config.rotary()).isEqualTo(new RotaryEmbedding(500000, new RopeScaling.Llama3(8, 1, 4, 64)));
        assertThat(config.optional())
                .containsExactlyInAnyOrder(
                        OptionalParameter.QUERY_KEY_VALUE_BIAS,
                        OptionalParameter.OUTPUT_BIAS,
                        OptionalParameter.GATE_UP_BIAS,
                        OptionalParameter.DOWN_BIAS);
        assertThat(golden("llama-linear-rope-wide-head").rotary())
                .isEqualTo(new RotaryEmbedding(10000, new RopeScaling.Linear(2)));
    }

    @Test
    void theFamiliesDifferInWhatTheyAlwaysHave() {
        assertThat(golden("qwen2").optional()).containsExactly(OptionalParameter.QUERY_KEY_VALUE_BIAS);
        assertThat(golden("qwen3").optional()).containsExactly(OptionalParameter.HEAD_NORMS);
        assertThat(read("qwen3", "'use_cache': true").headSize()).isEqualTo(128);
    }

    private static LlamaConfig golden(String model) {
        return read(GoldenTensors.text("models/" + model + "/config.json"));
    }

    private static LlamaConfig read(String type, String keys) {
        return read(json(type, keys));
    }

    private static LlamaConfig read(String json) {
        ConfigNode config = new ConfigNode(assertDoesNotThrow(() -> Json.parse(json)), "config.json");
        return ((LlamaFamily) Architectures.of(config)).config(config);
    }

    private static String json(String type, String keys) {
        return """
                {'model_type': '%s', 'vocab_size': 9, 'hidden_size': 256, 'intermediate_size': 12,
                 'num_hidden_layers': 4, 'num_attention_heads': 64, %s}
                """.formatted(type, keys).replace('\'', '"');
    }
}
