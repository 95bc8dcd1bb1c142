package org.waggle.flow.network;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.waggle.common.architecture.ConfigNode;
import org.waggle.common.architecture.Script;
import org.waggle.common.architecture.Weight;
import org.waggle.common.architecture.Weight.Role;
import org.waggle.common.storage.Json;
import org.waggle.executor.engine.loaded.ModuleDefinition;

/** Collects a network's weights and settings, under the names that diffusers and transformers give them. */
final class Declaration {
    private final List<Weight> weights = new ArrayList<>();
    private final Map<String, List<Double>> settings = new TreeMap<>();

    Declaration weight(String name, Role role, Integer... shape) {
        weights.add(new Weight(name, List.of(shape), role));
        return this;
    }

    Declaration setting(String key, double value) {
        return setting(key, List.of(value));
    }

    Declaration setting(String key, List<? extends Number> values) {
        settings.put(key, values.stream().map(Number::doubleValue).toList());
        return this;
    }

    Declaration matrix(String module, int inputs, int outputs) {
        return weight(module + ".weight", Role.LINEAR, outputs, inputs);
    }

    Declaration dense(String module, int inputs, int outputs) {
        return matrix(module, inputs, outputs).weight(module + ".bias", Role.OTHER, outputs);
    }

    Declaration kernel(String module, int inputs, int outputs, int size) {
        return weight(module + ".weight", Role.OTHER, outputs, inputs, size, size);
    }

    Declaration conv(String module, int inputs, int outputs, int size) {
        return kernel(module, inputs, outputs, size).weight(module + ".bias", Role.OTHER, outputs);
    }

    Declaration norm(String module, int size) {
        return weight(module + ".weight", Role.OTHER, size).weight(module + ".bias", Role.OTHER, size);
    }

    /** Declares the two linear layers of an embedding MLP, which {@code embedded} in image_blocks.py reads. */
    Declaration embedder(String module, int inputs, int outputs) {
        return dense(module + ".linear_1", inputs, outputs).dense(module + ".linear_2", outputs, outputs);
    }

    /** A ResnetBlock2D; {@code time} is the size of the time embedding, or 0. */
    Declaration residual(String module, int inputs, int outputs, int time) {
        norm(module + ".norm1", inputs).conv(module + ".conv1", inputs, outputs, 3);
        if (time > 0) {
            dense(module + ".time_emb_proj", time, outputs);
        }
        norm(module + ".norm2", outputs).conv(module + ".conv2", outputs, outputs, 3);
        return inputs == outputs ? this : conv(module + ".conv_shortcut", inputs, outputs, 1);
    }

    /** The four square projections of attention, with biases. */
    Declaration attention(String module, int width) {
        Stream.of("to_q", "to_k", "to_v", "to_out.0").forEach(name -> dense(module + "." + name, width, width));
        return this;
    }

    Declaration selfAttention(String module, int width) {
        return norm(module + ".group_norm", width).attention(module, width);
    }

    ModuleDefinition of(String script, String... imports) {
        String[] all =
                Stream.concat(Stream.of("image_blocks.py"), Stream.of(imports)).toArray(String[]::new);
        return new ModuleDefinition(Script.of(Declaration.class, script, all), weights, settings);
    }

    /** Returns a configuration with its class's defaults for the keys that it lacks. */
    static ConfigNode withDefaults(ConfigNode config, Map<String, Object> defaults) {
        ObjectNode all = (ObjectNode) Json.tree(defaults);
        return new ConfigNode(all.setAll((ObjectNode) config.node()), config.where());
    }

    /** Reads a required list of widths, each a positive multiple of {@code multipleOf}. */
    static List<Integer> widths(ConfigNode config, String key, int multipleOf) {
        List<Integer> widths = config.integers(key);
        if (widths.isEmpty() || widths.stream().anyMatch(width -> width < 1 || width % multipleOf != 0)) {
            throw config.invalid(key, "a list of positive multiples of " + multipleOf);
        }
        return widths;
    }
}
