package org.waggle.executor.model.architecture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.data.Precision;
import org.waggle.common.failure.RunException;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.engine.config.ModelConfig;

class Gemma4Test {
    private static TextShape read(String type, String keys) {
        String json = "{model_type: \"%s\", %s}".formatted(type, keys).replaceAll("(\\w+):", "\"$1\":");
        return ModelConfig.read(json, "config.json");
    }

    @Test
    void layersThatShareKeysAndValuesHaveNoCache() {
        TextShape shape = read("gemma4_text", "num_key_value_heads: 1, num_kv_shared_layers: 18");

        // Of the first 12 layers, 10 slide with heads of 256 values, and 2 have heads of 512.
        assertThat(shape.decodingMemory(Precision.BFLOAT16).bytesPerToken()).isEqualTo(2 * 2 * (10 * 256 + 2 * 512));
    }

    @Test
    void overridesOfLayersReplaceTheKeysOfFullLayers() {
        TextShape shape = read("gemma4_text", """
                num_hidden_layers: 2, global_head_dim: 512,
                per_layer_config: {01: {head_dim: 64, num_key_value_heads: 2}}
                """);

        assertThat(shape.decodingMemory(Precision.BFLOAT16).bytesPerToken()).isEqualTo(2 * 2 * (4 * 256 + 2 * 64));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            gemma4_text | use_bidirectional_attention: "all" | unsupported use_bidirectional_attention: all
            gemma4_text | num_kv_shared_layers: 25 | num_kv_shared_layers is 25 (must be at least 0, and leave a layer
            gemma4_text | num_kv_shared_layers: 30 | num_kv_shared_layers is 30 (must be at least 0, and leave a layer
            gemma4_text | num_kv_shared_layers: -1 | num_kv_shared_layers is -1 (must be at least 0, and leave a layer
            gemma4_text | per_layer_config: {5: {skip: ["mlp"]}} | unsupported per_layer_config: skip (supported: head_
            gemma4_text | per_layer_config: {5: {head_dim: 8}} | (must be the same for all layers of a type)
            gemma4_text | per_layer_config: {30: {head_dim: 8}} | (must be an object with layers from 0 to 29 as keys)
            gemma4_text | global_head_dim: 7 | unsupported head size: 7 (supported: even sizes)
            gemma4_text | rope_scaling: {rope_type: "linear", factor: 2} | unsupported rope_scaling
            gemma4_text | rope_parameters: {rope_theta: 100} | (must be nested by layer type, with a rope_theta for slid
            gemma4_text | num_hidden_layers: 1, \
                rope_parameters: {full_attention: {rope_theta: 9, rope_type: "dynamic"}} | unsupported rope type: dynamic
            gemma4_text | vocab_size_per_layer_input: 9 | vocab_size_per_layer_input is 9 (must be at least vocab_size
            gemma4_text | enable_moe_block: true | num_experts is missing (must be an integer)
            gemma4_text | enable_moe_block: true, num_experts: 2, top_k_experts: 3 | top_k_experts is 3 (must be at most
            gemma4_unified_text | enable_moe_block: true | unsupported enable_moe_block: true (supported: false)
            gemma4 | text_config: {is_causal: false} | unsupported is_causal: false (supported: true)
            """)
    void aSettingThatIsNotImplementedIsRefusedByName(String type, String keys, String message) {
        assertThatThrownBy(() -> read(type, keys))
                .isInstanceOf(RunException.class)
                .hasMessageContaining(message);
    }
}
