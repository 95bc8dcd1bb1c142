package org.waggle.executor.engine.config;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Optional;
import org.waggle.common.architecture.ConfigNode;
import org.waggle.common.architecture.Multimodal;
import org.waggle.common.architecture.Weight.Role;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.Quantization;
import org.waggle.executor.engine.TextShape;

/** The keys of a {@code config.json} that describe how the model's weights are quantized. */
public final class QuantizationConfig {
    /** The advice in error messages about an unsupported quantization format. */
    public static final String REMEDY =
            "use the unquantized model, with quantization nf4 if memory is short, or its bitsandbytes 4-bit version";

    private static final String KEY = "quantization_config";
    private static final String BITSANDBYTES = "bitsandbytes";
    private static final String MXFP4 = Quantization.MXFP4.key();

    private QuantizationConfig() {}

    /**
     * Rejects every quantization format but NF4 and FP4 of bitsandbytes, MXFP4 and FP8 with one scale for each matrix,
     * with an error that names it.
     */
    static void requireSupported(ConfigNode config) {
        unsupported(config)
                .or(() -> unsupported(new ConfigNode(Multimodal.textKeys(config.node()), config.where())))
                .ifPresent(format -> {
                    throw refused(config, format);
                });
    }

    /** Rejects MXFP4 in a model without transposed experts, which are all that transformers stores in it. */
    static void requireLayersFor(ConfigNode config, TextShape shape) {
        if (format(config.child(KEY)).equals(MXFP4)
                && shape.layout().parameters().stream()
                        .noneMatch(parameter -> parameter.role() == Role.STACKED_TRANSPOSED_LINEAR)) {
            throw refused(config, MXFP4);
        }
    }

    private static RunException refused(ConfigNode config, String format) {
        return RunException.input("Cannot read %s: unsupported %s: %s (%s)", config.where(), KEY, format, REMEDY);
    }

    private static Optional<String> unsupported(ConfigNode config) {
        if (config.node().path("quantization").has("bits")) {
            return Optional.of("MLX");
        }
        if (config.has("compression_config")) {
            return Optional.of("compressed-tensors");
        }
        return Optional.of(KEY)
                .filter(config::has)
                .map(config::child)
                .filter(keys -> !isFp8ByMatrix(keys))
                .map(QuantizationConfig::format)
                .filter(format -> !format.equals(MXFP4))
                .filter(format -> Quantization.BITSANDBYTES.stream()
                        .noneMatch(known -> format.equals(BITSANDBYTES + " " + known.key())));
    }

    /** Without the key, transformers takes each block of 128 × 128 to have a scale. */
    private static boolean isFp8ByMatrix(ConfigNode keys) {
        return format(keys).equals("fp8")
                && keys.node().path("weight_block_size").isNull();
    }

    private static String format(ConfigNode keys) {
        // Early bitsandbytes folders name no method.
        if (keys.flag("load_in_8bit", false)) {
            return BITSANDBYTES + " int8";
        }
        String method = keys.text("quant_method", keys.flag("load_in_4bit", false) ? BITSANDBYTES : "no quant_method");
        return method.equals(BITSANDBYTES) ? method + " " + keys.text("bnb_4bit_quant_type", "fp4") : method;
    }

    /** Returns a valid configuration for the dequantized weights; unchanged if it names no quantization. */
    public static String removed(String json) {
        ObjectNode config = ModelConfig.parsed(json);
        List<ObjectNode> nodes = List.of(config, (ObjectNode) Multimodal.textKeys(config));
        if (nodes.stream().noneMatch(node -> node.hasNonNull(KEY))) {
            return json;
        }
        nodes.forEach(node -> node.remove(List.of(KEY, "_pre_quantization_dtype")));
        return config.toPrettyString() + "\n";
    }
}
