package org.waggle.vision.family;

import static org.waggle.vision.tower.QwenEncoder.PREFIX;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.waggle.common.architecture.ConfigNode;
import org.waggle.common.architecture.Weight.Role;
import org.waggle.executor.prompt.image.Vision;
import org.waggle.vision.image.Size;
import org.waggle.vision.processor.ModelFiles;
import org.waggle.vision.tower.Declaration;
import org.waggle.vision.tower.QwenEncoder;

/**
 * Qwen3-VL (arXiv:2511.21631), which also embeds the states after some blocks (DeepStack), and Qwen3.5, which has the
 * same tower without that. Both write boxes in thousandths of the width and the height.
 */
public final class Qwen3Vl {
    private static final String DEEPSTACK = "deepstack_visual_indexes";
    private static final Map<String, Object> DEFAULTS =
            Map.of("depth", 27, "hidden_size", 1152, "intermediate_size", 4304, "patch_size", 16);

    private Qwen3Vl() {}

    /** Reads the files of a Qwen3-VL. */
    public static Vision of(ModelFiles files) {
        ConfigNode config = files.tower();
        return of(
                files, config.has(DEEPSTACK) ? config.integers(DEEPSTACK) : List.of(8, 16, 24), QwenVision.IMAGE_TOKEN);
    }

    /** Reads the files of a Qwen3.5, with or without experts. */
    public static Vision ofQwen35(ModelFiles files) {
        return of(files, List.of(), 248_056);
    }

    private static Vision of(ModelFiles files, List<Integer> deepstack, int imageToken) {
        QwenEncoder encoder = QwenEncoder.of(files.tower(), DEFAULTS);
        int width = encoder.width();
        int positions = encoder.config().size("num_position_embeddings", 2304);
        List<Integer> mergers =
                IntStream.range(0, encoder.depth()).mapToObj(deepstack::indexOf).toList();
        if (mergers.stream().filter(index -> index >= 0).count() != deepstack.size()) {
            throw encoder.config().invalid(DEEPSTACK, "distinct, and below the depth of " + encoder.depth());
        }
        Declaration declared = encoder.declare("gelu_pytorch_tanh")
                .setting("table_side", (int) Math.sqrt(positions))
                .setting("mergers", mergers)
                .weight(PREFIX + "patch_embed.proj.bias", Role.OTHER, width)
                .weight(PREFIX + "pos_embed.weight", Role.OTHER, positions, width);
        for (int i = 0; i < encoder.depth(); i++) {
            String block = QwenEncoder.block(i);
            declared.norm(block + "norm1", width)
                    .norm(block + "norm2", width)
                    .dense(block + "mlp.linear_fc1", width, encoder.inner())
                    .dense(block + "mlp.linear_fc2", encoder.inner(), width);
        }
        merger(declared, encoder, PREFIX + "merger", width);
        for (int i = 0; i < deepstack.size(); i++) {
            merger(declared, encoder, PREFIX + "deepstack_merger_list." + i, encoder.mergedWidth());
        }
        return QwenVision.of(files, imageToken, encoder, declared, "qwen3_vl_tower.py", 1 + deepstack.size())
                .withCoordinates(size -> Size.square(1000));
    }

    private static void merger(Declaration declared, QwenEncoder encoder, String module, int normalized) {
        declared.norm(module + ".norm", normalized)
                .dense(module + ".linear_fc1", encoder.mergedWidth(), encoder.mergedWidth())
                .dense(module + ".linear_fc2", encoder.mergedWidth(), encoder.outputs());
    }
}
