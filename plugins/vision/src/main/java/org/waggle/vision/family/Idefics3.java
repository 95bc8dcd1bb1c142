package org.waggle.vision.family;

import java.util.Map;
import org.waggle.common.architecture.ConfigNode;
import org.waggle.executor.prompt.image.Vision;
import org.waggle.vision.image.Resampling;
import org.waggle.vision.processor.ModelFiles;
import org.waggle.vision.processor.Normalization;
import org.waggle.vision.processor.Processor;
import org.waggle.vision.processor.Tiling;
import org.waggle.vision.tower.Declaration;
import org.waggle.vision.tower.Siglip;
import org.waggle.vision.tower.Tower;

/** Idefics3 (arXiv:2408.12637) and SmolVLM (arXiv:2504.05299): SigLIP on tiles, then a pixel shuffle. */
public final class Idefics3 {
    private static final int DEFAULT_TILE = 364;
    private static final String TILE = "max_image_size";

    private Idefics3() {}

    /** Reads a model's files. */
    public static Vision of(ModelFiles files) {
        ConfigNode settings = files.imageProcessor("Idefics3ImageProcessor", "SmolVLMImageProcessor");
        Siglip encoder = Siglip.of(files.tower(), 1152, 16, 32);
        int scale = files.config().size("scale_factor", 2);
        int tile = longestEdge(settings, TILE, DEFAULT_TILE);
        int side = encoder.patches(tile) / scale;
        if (side == 0 || side * scale != encoder.patches(tile) || tile > Tiling.MAX_EDGE) {
            int token = scale * encoder.config().size("patch_size");
            throw settings.invalid(
                    TILE, "a longest_edge of at most %d that is a multiple of %d".formatted(Tiling.MAX_EDGE, token));
        }
        Processor.requireEqual(
                files.processor(),
                "image_seq_len",
                169,
                side * side,
                "the tokens of a tile of %d pixels".formatted(tile));
        Tiling tiling = new Tiling(
                longestEdge(settings, "size", 4 * DEFAULT_TILE),
                tile,
                settings.flag("do_image_splitting", true),
                Processor.resampling(settings, Resampling.LANCZOS),
                side * side,
                new Tiling.Tokens(
                        files.token("image_token", "<image>"),
                        files.token("fake_image_token", "<fake_token_around_image>"),
                        files.token("global_image_token", "<global-img>")));
        return new FamilyVision(
                files.config().integer("image_token_id", 128_257),
                tiling,
                Normalization.SIGLIP.with(settings),
                tower(encoder, tiling, scale, files.decoder().size("hidden_size", 4096)));
    }

    private static Tower tower(Siglip encoder, Tiling tiling, int scale, int hidden) {
        Declaration declared = encoder.declare("model.vision_model", tiling.tile())
                .setting("merge", scale)
                .matrix("model.connector.modality_projection.proj", encoder.width() * scale * scale, hidden);
        long outputs = (long) tiling.tileTokens() * hidden;
        return encoder.tower(declared, "idefics3_tower.py", tiling.tile(), tiling.mostTiles(), outputs, Map.of());
    }

    private static int longestEdge(ConfigNode settings, String key, int otherwise) {
        if (!settings.has(key)) {
            return otherwise;
        }
        if (!settings.node().path(key).hasNonNull("longest_edge")) {
            throw settings.invalid(key, "an object with a longest_edge");
        }
        return settings.child(key).size("longest_edge");
    }
}
