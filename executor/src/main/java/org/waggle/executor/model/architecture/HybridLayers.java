package org.waggle.executor.model.architecture;

import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.waggle.common.architecture.ConfigNode;

/** Reads the {@code layer_types} of a family that interleaves full attention with one kind of recurrent layer. */
final class HybridLayers {
    private static final String FULL = "full_attention";
    private static final String TYPES = "layer_types";

    private HybridLayers() {}

    /**
     * Returns whether each layer has attention, [layers].
     *
     * @param recurrent the type of the other layers, such as {@code linear_attention}
     * @param attendsByDefault selects the attention layers by index if there are no {@code layer_types}
     * @throws org.waggle.common.failure.RunException if {@code layer_types} has another length or a third type
     */
    static List<Boolean> attends(ConfigNode config, int layers, String recurrent, IntPredicate attendsByDefault) {
        if (!config.has(TYPES)) {
            return IntStream.range(0, layers).mapToObj(attendsByDefault::test).toList();
        }
        List<String> types = config.texts(TYPES);
        for (String type : types) {
            if (!type.equals(recurrent) && !type.equals(FULL)) {
                throw config.unsupported("layer type", type, FULL + ", " + recurrent);
            }
        }
        if (types.size() != layers) {
            throw config.invalid(TYPES, "a list of %d types, one per layer".formatted(layers));
        }
        return types.stream().map(FULL::equals).toList();
    }
}
