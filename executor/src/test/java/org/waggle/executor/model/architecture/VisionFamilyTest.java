package org.waggle.executor.model.architecture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Objects;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.architecture.ImageInput;
import org.waggle.common.failure.RunException;
import org.waggle.executor.engine.config.ModelConfig;
import org.waggle.executor.engine.network.NetworkShape;

class VisionFamilyTest {
    private static NetworkShape read(String type, String keys) {
        String json = "{model_type: \"%s\", %s}".formatted(type, keys).replaceAll("(\\w+):", "\"$1\":");
        return (NetworkShape) ModelConfig.read(json, "config.json");
    }

    private static ImageInput images(NetworkShape shape) {
        return Objects.requireNonNull(shape.network().images());
    }

    /** The defaults are the sizes of Llama-2-7B and Qwen2-72B, and the last case is SmolLM2-1.7B. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            idefics3 | 6738415616 | text_config: {}
            qwen2_5_vl | 72706203648 | text_config: {}
            smolvlm | 1711376384 | tie_word_embeddings: true, text_config: {vocab_size: 49152, hidden_size: 2048, \
                intermediate_size: 8192, num_hidden_layers: 24}
            """)
    void absentSizesHaveTheDefaultsOfTransformers(String type, long parameters, String keys) {
        assertThat(read(type, keys).layout().size()).isEqualTo(parameters);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            qwen2_5_vl | 00111222 | hidden_size: 1024, rope_scaling: {type: "mrope", mrope_section: [2, 3, 3]}
            qwen3_vl | 01201000 | text_config: {head_dim: 16, rope_scaling: {mrope_section: [5, 2, 1]}}
            qwen3_5 | 01201201201201201201201201201201 | text_config: {}
            """)
    void eachFrequencyFollowsOneAxis(String type, String axes, String keys) {
        assertThat(images(read(type, keys)).rotaryAxes().stream()
                        .map(String::valueOf)
                        .collect(Collectors.joining()))
                .isEqualTo(axes);
    }

    @Test
    void aFlatConfigurationOfQwen25VlEqualsANestedOne() {
        String sizes = "hidden_size: 2048, num_attention_heads: 16, num_hidden_layers: 2, tie_word_embeddings: true";
        NetworkShape flat =
                read("qwen2_5_vl", sizes + ", rope_scaling: {type: \"mrope\", mrope_section: [16, 24, 24]}");

        assertThat(flat)
                .isEqualTo(read("qwen2_5_vl", "tie_word_embeddings: false, text_config: {%s}".formatted(sizes)));
        assertThat(flat.tiedHead()).contains("model.language_model.embed_tokens.weight");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            idefics3 | text_config: {model_type: "qwen2"} | unsupported model_type: qwen2 (supported: llama)
            smolvlm | text_config: {hidden_act: "gelu"} | unsupported hidden_act: gelu
            qwen2_5_vl | rope_scaling: {mrope_section: [16, 24, 20]} | must be sizes that add up to 64, half the head size
            qwen2_5_vl | rope_scaling: {mrope_interleaved: true} | unsupported mrope_interleaved: true
            qwen3_vl | text_config: {rope_scaling: {mrope_section: [32, 32]}} | mrope_section is [32,32] (must be three
            qwen3_vl | text_config: {use_sliding_window: true} | unsupported use_sliding_window: true
            qwen3_vl | text_config: {num_hidden_layers: 2} | at most one for each of the decoder's 2 layers
            """)
    void aSettingThatIsNotImplementedIsRefusedByName(String type, String keys, String message) {
        assertThatThrownBy(() -> read(type, keys))
                .isInstanceOf(RunException.class)
                .hasMessageContaining(message);
    }
}
