package org.waggle.vision.family;

import static org.waggle.vision.tower.QwenEncoder.PREFIX;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.waggle.executor.prompt.image.Vision;
import org.waggle.vision.image.Size;
import org.waggle.vision.processor.ModelFiles;
import org.waggle.vision.tower.Declaration;
import org.waggle.vision.tower.QwenEncoder;

/**
 * Qwen2.5-VL (arXiv:2502.13923), most of whose blocks attend within windows. It writes boxes in pixels of the resized
 * image.
 */
public final class Qwen25Vl {
    private static final Map<String, Object> DEFAULTS = Map.of(
            "depth", 32,
            "hidden_size", 3584,
            "intermediate_size", 3420,
            "patch_size", 14,
            "window_size", 112,
            "fullatt_block_indexes", List.of(7, 15, 23, 31));

    private Qwen25Vl() {}

    /** Reads a model's files. */
    public static Vision of(ModelFiles files) {
        QwenEncoder encoder = QwenEncoder.of(files.tower(), DEFAULTS);
        int width = encoder.width();
        Declaration declared = encoder.declare("silu").setting("windows", windows(encoder));
        for (int i = 0; i < encoder.depth(); i++) {
            String block = QwenEncoder.block(i);
            declared.rmsNorm(block + "norm1", width)
                    .rmsNorm(block + "norm2", width)
                    .dense(block + "mlp.gate_proj", width, encoder.inner())
                    .dense(block + "mlp.up_proj", width, encoder.inner())
                    .dense(block + "mlp.down_proj", encoder.inner(), width);
        }
        declared.rmsNorm(PREFIX + "merger.ln_q", width)
                .dense(PREFIX + "merger.mlp.0", encoder.mergedWidth(), encoder.mergedWidth())
                .dense(PREFIX + "merger.mlp.2", encoder.mergedWidth(), encoder.outputs());
        FamilyVision vision = QwenVision.of(files, QwenVision.IMAGE_TOKEN, encoder, declared, "qwen2_5_vl_tower.py", 1);
        int side = encoder.patch() * encoder.merge();
        return vision.withCoordinates(size -> pixels(vision.processor().layout(size), side));
    }

    /** Returns the size of a resized image, given the pixels of a token's side. */
    private static Size pixels(Vision.Layout layout, int side) {
        return new Size(layout.tokens() / layout.columns() * side, layout.columns() * side);
    }

    /** Returns the patches of a window's side in each block, or 0 where it attends to the whole image. */
    private static List<Integer> windows(QwenEncoder encoder) {
        int tokens = encoder.config().size("window_size") / encoder.merge() / encoder.patch();
        if (tokens == 0) {
            throw encoder.config().invalid("window_size", "at least patch_size times spatial_merge_size");
        }
        List<Integer> full = encoder.config().integers("fullatt_block_indexes");
        return IntStream.range(0, encoder.depth())
                .mapToObj(block -> full.contains(block) ? 0 : tokens * encoder.merge())
                .toList();
    }
}
