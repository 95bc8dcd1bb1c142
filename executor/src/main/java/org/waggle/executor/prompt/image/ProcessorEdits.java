package org.waggle.executor.prompt.image;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Map;
import java.util.TreeMap;
import org.waggle.common.failure.Check;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.ImageRecipe;
import org.waggle.executor.text.tokenizer.Tokenizer;
import org.waggle.executor.text.tokenizer.UntrustedJson;

/**
 * Writes a recipe's image settings into the files of a model's processor. Checkpoints and exports inherit the files, so
 * inference and transformers prepare images as training did.
 */
public final class ProcessorEdits {
    private static final String SIZE = "size";
    private static final String TILE = "max_image_size";
    private static final String LONGEST = "longest_edge";

    private final ImageRecipe recipe;
    private final JsonNode model;
    private final ObjectNode processor;
    private final ObjectNode images;
    private final boolean isNested;

    private ProcessorEdits(Map<String, String> files, ImageRecipe recipe) {
        this.recipe = recipe;
        this.model = UntrustedJson.object(files, Tokenizer.MODEL_FILE);
        this.processor = UntrustedJson.object(files, ImageProcessor.FILE);
        JsonNode nested = processor.path("image_processor");
        this.isNested = nested.isObject();
        this.images = isNested ? (ObjectNode) nested : UntrustedJson.object(files, ImageProcessor.IMAGE_FILE);
    }

    /**
     * Returns a model's files with the settings.
     *
     * @throws RunException if the model reads no images, or its processor lacks a setting or refuses a value
     */
    public static Map<String, String> applied(Map<String, String> files, ImageRecipe recipe) {
        if (recipe.equals(ImageRecipe.UNCHANGED)) {
            return files;
        }
        Check.that(new ImageProcessor(files).isPresent(), "images", "a map", "must not be set: the model reads none");
        ProcessorEdits edits = new ProcessorEdits(files, recipe);
        edits.setTiles();
        edits.setPixels();
        Map<String, String> all = new TreeMap<>(files);
        if (!edits.isNested) {
            all.put(ImageProcessor.IMAGE_FILE, edits.images.toPrettyString() + "\n");
        }
        if (!edits.processor.isEmpty()) {
            all.put(ImageProcessor.FILE, edits.processor.toPrettyString() + "\n");
        }
        // Refuses unsupported values now, and not at the first image.
        new ImageProcessor(all).vision();
        return all;
    }

    private void setTiles() {
        if (recipe.longestEdge() > 0) {
            require(TILE, "longest-edge", recipe.longestEdge());
            images.putObject(SIZE).put(LONGEST, recipe.longestEdge());
        }
        if (recipe.splitting() != ImageRecipe.Splitting.AUTO) {
            boolean splits = recipe.splitting() == ImageRecipe.Splitting.TRUE;
            require(TILE, "splitting", splits);
            images.put("do_image_splitting", splits);
        }
        if (recipe.tileSize() > 0) {
            require(TILE, "tile-size", recipe.tileSize());
            images.putObject(TILE).put(LONGEST, recipe.tileSize());
            processor.put("image_seq_len", tokensPerTile());
        }
    }

    /** The processor does not derive this from the tile size, and the model fails if the two disagree. */
    private int tokensPerTile() {
        int pixels = model.path("vision_config").path("patch_size").asInt(32)
                * model.path("scale_factor").asInt(2);
        Check.that(
                pixels > 0 && recipe.tileSize() % pixels == 0,
                "images.tile-size",
                recipe.tileSize(),
                "must be a multiple of %d, the width of one image token".formatted(pixels));
        return (recipe.tileSize() / pixels) * (recipe.tileSize() / pixels);
    }

    private void setPixels() {
        setPixels("min", "shortest_edge", recipe.minPixels());
        setPixels("max", LONGEST, recipe.maxPixels());
        long least = pixels("min", "shortest_edge");
        long most = pixels("max", LONGEST);
        if ((recipe.minPixels() > 0 || recipe.maxPixels() > 0) && most > 0 && least > most) {
            throw RunException.input(
                    "Invalid images: min-pixels is %d and max-pixels %d (must be in this order; set both)",
                    least, most);
        }
    }

    /** Sets both spellings of a bound on an image's area, since versions of transformers prefer different ones. */
    private void setPixels(String bound, String edge, int pixels) {
        if (pixels > 0) {
            require("merge_size", bound + "-pixels", pixels);
            images.put(bound + "_pixels", pixels);
            if (images.path(SIZE) instanceof ObjectNode size && size.has(edge)) {
                size.put(edge, pixels);
            }
        }
    }

    private long pixels(String bound, String edge) {
        return images.path(bound + "_pixels")
                .asLong(images.path(SIZE).path(edge).asLong());
    }

    /** Requires the key that marks the kind of processor which has a setting. */
    private void require(String key, String setting, Object value) {
        String others = images.has(TILE) ? "; it has longest-edge, tile-size and splitting" : "";
        Check.that(
                images.has(key),
                "images." + setting,
                value,
                "the model's processor has no such setting"
                        + (images.has("merge_size") ? "; it has min-pixels and max-pixels" : others));
    }
}
