package org.waggle.executor.model.architecture;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.waggle.common.architecture.ConfigNode;
import org.waggle.common.failure.RunException;
import org.waggle.executor.model.architecture.LlamaVariant.Multipliers;
import org.waggle.executor.model.architecture.LlamaVariant.Names;

/** Granite 4.0 without Mamba layers and experts: {@link Granite} with other names for its MLP, and optional RoPE. */
final class Granite4 extends LlamaFamily {
    private static final String TYPES = "layer_types";
    // Transformers 5 has renamed both.
    private static final Set<String> ATTENTION = Set.of("attention", "full_attention");
    private static final Set<String> MAMBA = Set.of("mamba", "linear_attention");

    Granite4() {
        super("granitemoehybrid", "GraniteMoeHybrid", Map.of(POSITIONS, 2048));
    }

    @Override
    public List<String> classes() {
        return List.of("GraniteMoeHybridForCausalLM");
    }

    @Override
    LlamaConfig config(ConfigNode stored) {
        // Without the key, transformers makes every layer a Mamba layer.
        if (!stored.has(TYPES) || stored.texts(TYPES).stream().anyMatch(MAMBA::contains)) {
            throw notDense(stored, "Mamba layers");
        }
        if (stored.integer("num_local_experts", 8) != 0) {
            throw notDense(stored, "experts");
        }
        return super.config(stored);
    }

    private static RunException notDense(ConfigNode config, String parts) {
        return RunException.input(
                "Cannot read %s: Granite 4.0 with %s is unsupported (use a dense model, which has no -h- in its name,"
                        + " such as ibm-granite/granite-4.0-micro)",
                config.where(), parts);
    }

    @Override
    List<Integer> windows(ConfigNode config, int layers) {
        List<String> types = config.texts(TYPES);
        if (types.size() != layers || !ATTENTION.containsAll(types)) {
            throw config.invalid(TYPES, "attention for each of the %d layers".formatted(layers));
        }
        return Collections.nCopies(layers, 0);
    }

    @Override
    Set<OptionalParameter> optional(ConfigNode config) {
        return attentionBiases(config);
    }

    @Override
    Set<Integer> layersWithoutRope(ConfigNode config, int layers) {
        boolean rotates =
                config.oneOf("position_embedding_type", "nope", "rope").equals("rope");
        return rotates ? Set.of() : IntStream.range(0, layers).boxed().collect(Collectors.toSet());
    }

    @Override
    Multipliers multipliers(ConfigNode config, int headSize) {
        return Granite.multipliersOf(config);
    }

    @Override
    int intermediate(ConfigNode config) {
        return config.integer("shared_intermediate_size", 1024);
    }

    @Override
    Names names() {
        return Names.GRANITE4;
    }
}
