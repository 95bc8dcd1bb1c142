package org.waggle.executor.model.architecture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.architecture.Architecture;
import org.waggle.common.failure.RunException;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.engine.config.ModelConfig;

class SupportedModelsTest {
    private static final Pattern CODE = Pattern.compile("`([^`]+)`");

    private static TextShape read(String type, String keys) {
        String json = "{model_type: \"%s\", %s}".formatted(type, keys).replaceAll("(\\w+):", "\"$1\":");
        return ModelConfig.read(json, "config.json");
    }

    @Test
    void theManualListsExactlyTheBuiltInArchitectures() throws IOException {
        List<String> listed = Files.readAllLines(Path.of("../docs/guides/models.md")).stream()
                .dropWhile(line -> !line.startsWith("| Family | `model_type` |"))
                .skip(1)
                .takeWhile(line -> line.startsWith("|"))
                .flatMap(line -> CODE.matcher(line.split("\\|", -1)[2]).results())
                .map(type -> type.group(1))
                .toList();

        assertThat(new ArchitecturePlugin().architectures())
                .map(Architecture::modelType)
                .containsExactlyInAnyOrderElementsOf(listed);
    }

    /**
     * The sizes of gemma-2-2b, gemma-3-1b, gpt-oss-20b, OLMo-2-1124-7B, Qwen3-30B-A3B, Qwen3.5-35B-A3B, LFM2-350M,
     * Olmo-3-7B, GPT-NeoX-20B, granite-4.0-350m, Ministral-3-3B's text model and GLM-4.7-Flash, and transformers'
     * parameter counts. GLM's includes its 46 × 64 routing biases.
     */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            gemma2 | 2614341888 | hidden_act: "gelu_pytorch_tanh", cache_implementation: "hybrid"
            gemma3_text | 999885952 | vocab_size: 262144, hidden_size: 1152, intermediate_size: 6912, \
                num_attention_heads: 4, num_key_value_heads: 1, attn_logit_softcapping: null, rope_scaling: null
            gpt_oss | 20914757184 | num_hidden_layers: 24, num_local_experts: 32, \
                quantization_config: {quant_method: "mxfp4"}
            olmo2 | 7298617344 | vocab_size: 100352, rope_theta: 500000
            qwen3_moe | 30532122624 | num_hidden_layers: 48, head_dim: 128, mlp_only_layers: [], sliding_window: null
            qwen3_5_moe_text | 34660610688 | mlp_only_layers: [], attn_output_gate: true, mtp_num_hidden_layers: 1
            lfm2 | 354483968 | hidden_size: 1024, block_ff_dim: 6656, num_hidden_layers: 16, num_attention_heads: 16, \
                full_attn_idxs: [2, 5, 8, 10, 12, 14]
            olmo3 | 7298011136 | vocab_size: 100278
            gpt_neox | 20554567680 | hidden_act: "gelu_fast", rope_scaling: null
            granitemoehybrid | 352379904 | vocab_size: 100352, hidden_size: 1024, shared_intermediate_size: 2048, \
                num_attention_heads: 16, num_key_value_heads: 4, num_local_experts: 0, tie_word_embeddings: true, \
                num_hidden_layers: 28, layer_types: [28 x "attention"]
            mistral3 | 3429006336 | text_config: {model_type: "ministral3", vocab_size: 131072, hidden_size: 3072, \
                intermediate_size: 9216, num_hidden_layers: 26, num_attention_heads: 32}
            glm4_moe_lite | 29943393920 | first_k_dense_replace: 1, num_nextn_predict_layers: 1, n_group: 1, \
                topk_method: "noaux_tc", partial_rotary_factor: 1.0, rope_scaling: null, rope_theta: 1000000
            """)
    void absentSizesHaveTheDefaultsOfTransformers(String type, long parameters, String keys) {
        String attention = String.join(", ", Collections.nCopies(28, "\"attention\""));

        assertThat(read(type, keys.replace("28 x \"attention\"", attention))
                        .layout()
                        .size())
                .isEqualTo(parameters);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            gemma2 | use_bidirectional_attention: true | unsupported use_bidirectional_attention: true
            gemma2 | hidden_activation: "mish" | unsupported hidden_activation: mish (supported: gelu_pytorch_tanh,
            gemma2 | layer_types: ["chunked_attention"] | unsupported layer type: chunked_attention
            gemma2 | architectures: ["Gemma2ForTokenClassification"] | unsupported architecture: Gemma2ForToken
            gemma3_text | attn_logit_softcapping: 50.0 | unsupported attn_logit_softcapping: 50.0
            gemma3_text | rope_scaling: {rope_type: "dynamic", factor: 2} | unsupported rope type: dynamic
            gemma3_text | sliding_window: null | sliding_window is missing (must be a number of tokens)
            gpt_oss | hidden_act: "gelu" | unsupported hidden_act: gelu (supported: silu)
            gpt_oss | num_local_experts: 3 | num_experts_per_tok is 4 (must be at most
            gpt_oss | swiglu_alpha: 0 | swiglu_alpha is 0 (must be > 0)
            olmo2 | partial_rotary_factor: 0.5 | unsupported partial_rotary_factor: 0.5
            olmo2 | head_dim: 7 | unsupported head_dim: 7
            qwen3_moe | quantization_config: {quant_method: "fp8"} | unsupported quantization_config: fp8
            qwen3_moe | num_experts: 2, num_experts_per_tok: 3 | num_experts_per_tok is 3 (must be at most
            qwen3_moe | num_local_experts: -1 | num_local_experts is -1 (must be in [0, 1024])
            qwen3_5_moe_text | num_experts: 0 | num_experts_per_tok is missing (must be at most the number
            qwen3_5_moe_text | norm_topk_prob: false | unsupported norm_topk_prob: false
            qwen3_5_moe_text | mlp_only_layers: [0] | unsupported mlp_only_layers: [0]
            lfm2 | layer_types: ["sliding_attention"] | unsupported layer type: sliding_attention (supported: full_
            lfm2 | layer_types: ["conv"] | layer_types is ["conv"] (must be a list of 32 types
            olmo3 | rope_parameters: {rope_type: "yarn"} | rope_parameters is {"rope_type":"yarn"} (must be nested
            gpt_neox | num_attention_heads: 7 | num_attention_heads is 7 (must be a divisor of hidden_size, 6144)
            gpt_neox | rope_scaling: {type: "dynamic", factor: 2} | unsupported rope type: dynamic
            granitemoehybrid | layer_types: ["attention", "mamba"] | Granite 4.0 with Mamba layers is unsupported (use a
            granitemoehybrid | layer_types: ["linear_attention"] | Granite 4.0 with Mamba layers is unsupported
            granitemoehybrid | num_local_experts: 0 | Granite 4.0 with Mamba layers is unsupported
            granitemoehybrid | layer_types: ["attention"] | Granite 4.0 with experts is unsupported
            mistral3 | text_config: {model_type: "mistral4"} | unsupported model_type: mistral4 (supported: mistral,
            glm4_moe_lite | n_group: 8 | unsupported n_group: 8 (supported: 1)
            glm4_moe_lite | q_lora_rank: null | unsupported q_lora_rank: null
            glm4_moe_lite | v_head_dim: 128 | v_head_dim is 128 (must be qk_nope_head_dim + qk_rope_head_dim, 256)
            glm4_moe_lite | num_key_value_heads: 4 | num_key_value_heads is 4 (must be num_attention_heads, 20)
            glm4_moe_lite | rope_interleave: false | unsupported rope_interleave: false
            glm4_moe_lite | rope_scaling: {type: "yarn", factor: 4, mscale_all_dim: 1} | unsupported mscale_all_dim: 1
            glm4_moe_lite | first_k_dense_replace: 3 | unsupported first_k_dense_replace: 3
            glm4_moe_lite | mlp_layer_types: ["dense"] | mlp_layer_types is ["dense"] (must be dense or sparse for each
            """)
    void aSettingThatIsNotImplementedIsRefusedByName(String type, String keys, String message) {
        assertThatThrownBy(() -> read(type, keys))
                .isInstanceOf(RunException.class)
                .hasMessageStartingWith("Cannot read config.json: " + message);
    }
}
