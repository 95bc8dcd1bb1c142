package org.waggle.vision.family;

import java.util.List;
import java.util.Map;
import org.waggle.common.architecture.ConfigNode;
import org.waggle.common.architecture.Weight.Role;
import org.waggle.executor.prompt.image.Vision;
import org.waggle.vision.image.Resampling;
import org.waggle.vision.image.Size;
import org.waggle.vision.processor.FixedSize;
import org.waggle.vision.processor.ModelFiles;
import org.waggle.vision.processor.Normalization;
import org.waggle.vision.processor.Processor;
import org.waggle.vision.tower.Declaration;
import org.waggle.vision.tower.Siglip;
import org.waggle.vision.tower.Tower;

/** Gemma 3 (arXiv:2503.19786) without pan-and-scan: SigLIP on one square, then average pooling. */
public final class Gemma3 {
    private static final String TOKENS = "mm_tokens_per_image";
    private static final String ENCODER = "model.vision_tower";
    private static final String PROJECTOR = "model.multi_modal_projector";
    private static final Map<String, List<String>> STORED_PREFIXES = Map.of(
            ENCODER,
            List.of("vision_tower.vision_model", "model.vision_tower.vision_model", "vision_tower"),
            PROJECTOR,
            List.of("multi_modal_projector"));

    private Gemma3() {}

    /** Reads a model's files. */
    public static Vision of(ModelFiles files) {
        ConfigNode config = files.config();
        ConfigNode settings = files.imageProcessor("Gemma3ImageProcessor");
        settings.requireUnset("do_pan_and_scan");
        files.tower().require("model_type", "siglip_vision_model");
        Siglip encoder = Siglip.of(files.tower(), 768, 12, 16);
        Size size = Size.square(encoder.imageSize());
        if (!size(settings).equals(size)) {
            throw settings.invalid("size", size + ", the image_size of vision_config");
        }
        int tokens = config.size(TOKENS, 256);
        Processor.requireEqual(files.processor(), "image_seq_length", 256, tokens, "the " + TOKENS + " of config.json");
        String start = files.token("boi_token", "<start_of_image>");
        String rows = files.token("image_token", "<image_soft_token>").repeat(tokens);
        String text = "\n\n" + start + rows + files.token("eoi_token", "<end_of_image>") + "\n\n";
        return new FamilyVision(
                config.integer("image_token_id", config.integer("image_token_index", 262_144)),
                new FixedSize(
                        size,
                        Processor.resampling(settings, Resampling.BILINEAR),
                        start,
                        new Vision.Layout(text, tokens, 0)),
                Normalization.SIGLIP.with(settings),
                tower(files, encoder, tokens));
    }

    private static Size size(ConfigNode settings) {
        return settings.node().path("size").isObject()
                ? new Size(
                        settings.child("size").size("height"),
                        settings.child("size").size("width"))
                : Size.square(settings.size("size", 224));
    }

    private static Tower tower(ModelFiles files, Siglip encoder, int tokens) {
        int patches = encoder.patches(encoder.imageSize());
        int side = (int) Math.sqrt(tokens);
        if (side * side != tokens || patches % side != 0) {
            throw files.config()
                    .invalid(TOKENS, "the square of a divisor of %d, the patches of a side".formatted(patches));
        }
        int pooled = patches / side;
        int hidden = files.decoder().size("hidden_size", 2304);
        Declaration declared = encoder.declare(ENCODER, encoder.imageSize())
                .setting("merge", pooled)
                .rmsNorm(PROJECTOR + ".mm_soft_emb_norm", encoder.width())
                .weight(PROJECTOR + ".mm_input_projection_weight", Role.OTHER, encoder.width(), hidden);
        return encoder.tower(
                declared, "gemma3_tower.py", encoder.imageSize(), 1, (long) tokens * hidden, STORED_PREFIXES);
    }
}
