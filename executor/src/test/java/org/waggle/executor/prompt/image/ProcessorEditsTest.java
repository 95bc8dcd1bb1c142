package org.waggle.executor.prompt.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.waggle.common.recipe.ImageRecipe;
import org.waggle.common.recipe.ImageRecipe.Splitting;
import org.waggle.executor.text.tokenizer.UntrustedJson;

@ExtendWith(TinyVision.Installed.class)
class ProcessorEditsTest {
    private static final String TILED = "{'size': {'longest_edge': 2048}, 'max_image_size': {'longest_edge': 512}}";
    private static final String AREAS = "{'merge_size': 2, 'size': {'shortest_edge': 65536, 'longest_edge': 1000000}}";
    private static final ImageRecipe SMALL_TILES = new ImageRecipe(512, 256, Splitting.FALSE, 0, 0);
    private static final String WITH_SMALL_TILES =
            "{'size': {'longest_edge': 512}, 'max_image_size': {'longest_edge': 256}, 'do_image_splitting': false}";

    private static Map<String, String> applied(String file, String json, ImageRecipe recipe) {
        Map<String, String> files = new TreeMap<>(TinyVision.files());
        files.put(file, json(json).toString());
        return ProcessorEdits.applied(files, recipe);
    }

    private static JsonNode json(String text) {
        return UntrustedJson.tree(text.replace('\'', '"'), "test");
    }

    @Test
    void aSmallerTileHasFewerTokens() {
        Map<String, String> files = applied(ImageProcessor.IMAGE_FILE, TILED, SMALL_TILES);

        assertThat(UntrustedJson.object(files, ImageProcessor.IMAGE_FILE)).isEqualTo(json(WITH_SMALL_TILES));
        // 256 pixels are 16 patches, which merge in pairs.
        assertThat(UntrustedJson.object(files, ImageProcessor.FILE)).isEqualTo(json("{'image_seq_len': 64}"));
    }

    @Test
    void nestedSettingsAreEditedWhereTheyAre() {
        Map<String, String> files = applied(ImageProcessor.FILE, "{'image_processor': " + TILED + "}", SMALL_TILES);

        assertThat(files).doesNotContainKey(ImageProcessor.IMAGE_FILE);
        assertThat(UntrustedJson.object(files, ImageProcessor.FILE))
                .isEqualTo(json("{'image_seq_len': 64, 'image_processor': " + WITH_SMALL_TILES + "}"));
    }

    @Test
    void boundsOnTheAreaAreWrittenInBothSpellings() {
        ImageRecipe recipe = new ImageRecipe(0, 0, Splitting.AUTO, 1024, 4096);

        assertThat(UntrustedJson.object(applied(ImageProcessor.IMAGE_FILE, AREAS, recipe), ImageProcessor.IMAGE_FILE))
                .isEqualTo(json("{'merge_size': 2, 'size': {'shortest_edge': 1024, 'longest_edge': 4096},"
                        + " 'min_pixels': 1024, 'max_pixels': 4096}"));
    }

    @Test
    void settingsThatTheModelCannotUseAreRefused() {
        ImageRecipe tooFewPixels = new ImageRecipe(0, 0, Splitting.AUTO, 0, 4096);
        ImageRecipe oddTile = new ImageRecipe(0, 100, Splitting.AUTO, 0, 0);

        assertThatThrownBy(() -> applied(ImageProcessor.IMAGE_FILE, AREAS, SMALL_TILES))
                .hasMessage("Invalid images.longest-edge: 512 (the model's processor has no such setting; it has"
                        + " min-pixels and max-pixels)");
        assertThatThrownBy(() -> applied(ImageProcessor.IMAGE_FILE, AREAS, tooFewPixels))
                .hasMessageStartingWith("Invalid images: min-pixels is 65536 and max-pixels 4096");
        assertThatThrownBy(() -> applied(ImageProcessor.IMAGE_FILE, TILED, oddTile))
                .hasMessageStartingWith("Invalid images.tile-size: 100 (must be a multiple of 32");
        assertThatThrownBy(() -> ProcessorEdits.applied(Map.of(), SMALL_TILES))
                .hasMessageContaining("the model reads none");
    }
}
