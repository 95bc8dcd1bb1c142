package org.waggle.vision;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.data.Precision;
import org.waggle.common.data.Seed;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.engine.loaded.TorchModule;
import org.waggle.executor.model.policy.WeightPieces;
import org.waggle.executor.prompt.image.ImageGrid;
import org.waggle.executor.prompt.image.Vision;
import org.waggle.executor.prompt.image.VisionPlugin;

/** The suite {@code towers} compares pixels and embeddings with those of transformers. */
class TowerPluginTest {
    private static final String CONFIG = """
            {"model_type": "%s", "mm_tokens_per_image": 4, "text_config": {"hidden_size": 6}, "vision_config": {
             "hidden_size": 8, "intermediate_size": 4, "num_hidden_layers": 2, "num_attention_heads": 2, "depth": 2,
             "num_heads": 2, "out_hidden_size": 6, "patch_size": 2, "image_size": 8, "window_size": 8,
             "num_position_embeddings": 9, "deepstack_visual_indexes": [0] %s}}""";

    /** The later of two equal keys counts. */
    private static Map<String, String> files(String type, String tower, String images) {
        String own = switch (type) {
            case "idefics3" -> "'size': {'longest_edge': 16}, 'max_image_size': {'longest_edge': 8}";
            case "gemma3" -> "'size': 8";
            default -> "'patch_size': 2, 'min_pixels': 16";
        };
        Map<String, String> files = new HashMap<>(Map.of(
                "config.json",
                CONFIG.formatted(type, tower.isEmpty() ? "" : ", " + tower),
                "preprocessor_config.json",
                "{" + own + (images.isEmpty() ? "" : ", " + images) + "}",
                "processor_config.json",
                "{'image_seq_len': 4, 'image_seq_length': 4}"));
        files.replaceAll((name, text) -> text.replace('\'', '"'));
        return files;
    }

    private static Vision vision(String type, String images) {
        return VisionPlugin.of(files(type, "", images)).orElseThrow();
    }

    private static float[] randomWeights(long from, int length) {
        float[] values = new float[length];
        for (int i = 0; i < length; i++) {
            values[i] = (float) new Seed(from + i).normal() / 2;
        }
        return values;
    }

    @ParameterizedTest
    @CsvSource({"idefics3, 20, 6", "qwen2_5_vl, 15, 6", "qwen3_vl, 15, 12", "qwen3_5_moe, 15, 6", "gemma3, 4, 6"})
    void aTowerReturnsADifferentRowForEachTokenOfTheLayout(String type, int tokens, int width) {
        Vision vision = vision(type, "");
        byte[] image = Pictures.noise(13, 20, "png");
        WeightPieces weights = new WeightPieces(
                TowerPluginTest::randomWeights, vision.tower().layout().size(), Precision.FLOAT32);

        try (TorchModule tower = TorchModule.open(vision.tower(), ComputeSettings.cpu(1, 1), weights)) {
            float[][] rows = tower.infer(vision.inputs(image));

            assertThat(vision.layout(image).tokens()).isEqualTo(tokens);
            assertThat(rows).hasDimensions(tokens, width);
            assertThat(Arrays.stream(rows).map(Arrays::toString)).doesNotHaveDuplicates();
        }
    }

    /** Qwen's tokens have four pixels on a side here, so 99 × 50 pixels shrink to 14 × 7 tokens. */
    @ParameterizedTest
    @CsvSource({
        "idefics3, 99, 50",
        "gemma3, 99, 50",
        "qwen2_5_vl, 56, 28",
        "qwen3_vl, 1000, 1000",
        "qwen3_5, 1000, 1000"
    })
    void eachFamilyHasItsOwnCoordinates(String type, int columns, int rows) {
        Vision vision = vision(type, type.startsWith("qwen") ? "'max_pixels': 1600" : "");

        assertThat(vision.grid(Pictures.header(50, 99))).isEqualTo(new ImageGrid(99, 50, columns, rows));
    }

    @Test
    void tilesAreNamedByRowAndColumnAndFollowedByTheThumbnail() {
        String text = vision("idefics3", "").layout(Pictures.header(100, 300)).text();

        assertThat(text.replace("<image>", "i").replace("<fake_token_around_image>", "|"))
                .isEqualTo("|<row_1_col_1>iiii|<row_1_col_2>iiii\n\n|<global-img>iiii|");
    }

    @Test
    void specialTokensAreThoseOfTheTokenizer() {
        Map<String, String> files = files("gemma3", "", "");
        files.put(
                "tokenizer_config.json",
                "{\"boi_token\": {\"content\": \"(\"}, \"extra_special_tokens\": {\"image_token\": \"i\"}}");

        Vision vision = VisionPlugin.of(files).orElseThrow();

        assertThat(vision.placeholder()).isEqualTo("(");
        assertThat(vision.layout(Pictures.header(5, 5)).text()).isEqualTo("\n\n(iiii<end_of_image>\n\n");
    }

    @Test
    void settingsDifferExactlyIfThePixelsOrTheLayoutCan() {
        List<String> changes = List.of(
                "", "'resample': 2", "'image_std': 1", "'do_image_splitting': false", "'size': {'longest_edge': 9}");

        assertThat(changes.stream().map(change -> vision("idefics3", change).settings()))
                .doesNotHaveDuplicates();
        assertThat(vision("idefics3", "'resample': 1, 'image_mean': 0.5, 'do_pad': true")
                        .settings())
                .isEqualTo(vision("idefics3", "").settings());
    }

    @Test
    void theNamesOfPublishedCheckpointsAreAmongTheSpellings() {
        assertThat(vision("qwen2_5_vl", "").spellings("model.visual.merger.ln_q.weight"))
                .containsExactly("model.visual.merger.ln_q.weight", "visual.merger.ln_q.weight");
        assertThat(vision("gemma3", "").spellings("model.vision_tower.post_layernorm.bias"))
                .startsWith("model.vision_tower.post_layernorm.bias", "vision_tower.vision_model.post_layernorm.bias");
    }

    @Test
    void anotherModelTypeIsLeftToOtherPlugins() {
        assertThat(new TowerPlugin().vision(Map.of("config.json", "{\"model_type\": \"llava\"}")))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
                    gemma3     | `` | 'do_pan_and_scan': true  | unsupported do_pan_and_scan: true
                    gemma3     | `` | 'size': 16               | size is 16 (must be 8 × 8 pixels
                    gemma3     | `` | 'resample': 0            | unsupported resample: 0
                    gemma3     | `` | 'do_resize': false       | unsupported do_resize: false
                    gemma3     | `` | 'do_convert_rgb': false  | unsupported do_convert_rgb: false
                    gemma3     | `` | 'image_std': [1, 0, 1]   | image_std is [1,0,1] (must be above 0)
                    gemma3     | `` | 'image_mean': [1]        | image_mean is [1] (must be one number, or a list of three)
                    gemma3     | `` | 'image_processor_type': 'Other' | unsupported image_processor_type: Other
                    gemma3     | 'image_size': 6 | 'size': 6   | mm_tokens_per_image is 4 (must be the square of a divisor of 3
                    gemma3     | 'model_type': 'clip_vision_model' | `` | unsupported model_type: clip_vision_model
                    idefics3   | `` | 'max_image_size': {'longest_edge': 6}  | that is a multiple of 4
                    idefics3   | `` | 'max_image_size': {'longest_edge': 12} | image_seq_len is 4 (must be 9, the tokens of a tile
                    idefics3   | `` | 'size': {'height': 8, 'width': 8}      | must be an object with a longest_edge
                    idefics3   | 'hidden_act': 'mish' | ``     | vision_config of config.json: unsupported hidden_act: mish
                    idefics3   | 'num_channels': 1    | ``     | unsupported num_channels: 1
                    qwen2_5_vl | `` | 'merge_size': 1          | merge_size is 1 (must be 2, as in vision_config)
                    qwen2_5_vl | 'window_size': 3     | ``     | window_size is 3 (must be at least
                    qwen3_vl   | 'deepstack_visual_indexes': [2] | `` | must be distinct, and below the depth of 2
                    qwen3_5    | 'out_hidden_size': 7 | ``     | out_hidden_size is 7 (must be the decoder's hidden_size)
                    qwen3_5    | 'rope_parameters': {'rope_type': 'yarn'} | `` | unsupported rope_type: yarn
                    """)
    void anUnsupportedSettingIsRefusedByName(String type, String tower, String images, String message) {
        assertThatThrownBy(() -> VisionPlugin.of(files(type, tower, images)))
                .hasMessageStartingWith("Cannot read ")
                .hasMessageContaining(message);
    }

    @Test
    void aFolderWithoutAnImageProcessorIsRefused() {
        Map<String, String> files = files("qwen3_5", "", "");
        files.remove("preprocessor_config.json");

        assertThatThrownBy(() -> VisionPlugin.of(files)).hasMessageContaining("has no preprocessor_config.json");
    }

    @Test
    void validationFindsWhatTheProcessorOrTheDecoderRefuses() {
        Vision vision = vision("qwen3_5", "");

        assertThatThrownBy(() -> vision.validate(Pictures.noise(1, 201, "png")))
                .hasMessageStartingWith("Invalid image: 201 × 1 pixels (one side must be at most 200 times the other");
        assertThatThrownBy(() -> vision.validate(Pictures.header(30, 30)))
                .hasMessageStartingWith("Invalid image: it is corrupt");
    }
}
