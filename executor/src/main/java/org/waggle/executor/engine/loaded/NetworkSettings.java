package org.waggle.executor.engine.loaded;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.waggle.common.architecture.Attention;
import org.waggle.common.architecture.Block;
import org.waggle.common.architecture.Block.Rotary;
import org.waggle.common.architecture.Head;
import org.waggle.common.architecture.ImageInput;
import org.waggle.common.architecture.Network;
import org.waggle.common.data.Precision;
import org.waggle.common.failure.RunException;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.engine.ModelPart;
import org.waggle.executor.engine.runtime.TorchRuntime;

/**
 * A network's settings and the engine's own, as the scripts read them: arrays by name. A name that starts with
 * {@code layer.} has one value for each layer.
 */
public final class NetworkSettings {
    /** The number of standard layers at each end of the model that a CPU always computes in float32. */
    public static final int FLOAT32_LAYERS = 2;

    private final Network network;
    private final List<Rotary> tables;
    private final Map<String, double[]> values = new TreeMap<>();

    NetworkSettings(Network network, ModelPart part, ComputeSettings compute) {
        this.network = network;
        this.tables = network.layers().stream()
                .map(Block::rotary)
                .filter(Objects::nonNull)
                .distinct()
                .toList();
        int layers = network.layers().size();
        for (int i = 0; i < layers; i++) {
            for (Map.Entry<String, Double> setting :
                    ofLayer(network.layers().get(i)).entrySet()) {
                values.computeIfAbsent("layer." + setting.getKey(), key -> new double[layers])[i] = setting.getValue();
            }
        }
        put("layers", layers);
        put("part.stages", part.firstStage(), part.endStage());
        if (network.hasStandardLayers() && isBfloat16OnCpu(compute)) {
            put(
                    "layer.float32.all",
                    flags(layers, layer -> layer < FLOAT32_LAYERS || layer >= layers - FLOAT32_LAYERS));
            put(
                    "layer.float32.heads",
                    flags(layers, layer -> TorchRuntime.instance().widensHeads()));
        }
        put("norm.sizes", normSizes());
        put("head.chunk", compute.headChunkTokens());
        put("head.encoder", network.head() instanceof Head.Classifier ? 1 : 0);
        putRope();
        if (network.head() instanceof Head.LanguageModel head) {
            put("logit_scale", head.logitScale());
            put("logit_cap", head.softCap());
        }
        network.outer().settings().forEach(this::put);
        values.putIfAbsent("activation", new double[1]);
    }

    private void putRope() {
        put(
                "rope.sizes",
                tables.stream().mapToDouble(table -> table.frequencies().size()).toArray());
        put("rope.factors", tables.stream().mapToDouble(Rotary::factor).toArray());
        ImageInput images = network.images();
        if (images != null) {
            put(
                    "rope.axes",
                    images.rotaryAxes().stream().mapToDouble(axis -> axis).toArray());
        }
    }

    /** Returns the script's argument {@code settings}. */
    Map<String, double[]> values() {
        return values;
    }

    /** Returns the inverse frequencies of the distinct RoPE tables, concatenated. */
    float[] frequencies() {
        List<Float> all =
                tables.stream().flatMap(table -> table.frequencies().stream()).toList();
        float[] frequencies = new float[all.size()];
        for (int i = 0; i < frequencies.length; i++) {
            frequencies[i] = all.get(i);
        }
        return frequencies;
    }

    /** Some products of standard layers then go forward in float32 (docs/internals/decisions/numerics.md). */
    private static boolean isBfloat16OnCpu(ComputeSettings compute) {
        return compute.gpu().isEmpty()
                && TorchRuntime.instance().arithmetic().computed(compute.precision()) == Precision.BFLOAT16;
    }

    /** Returns the sizes that a norm may have: those of all vectors. */
    private double[] normSizes() {
        return network.weights().stream()
                .filter(weight -> weight.shape().size() == 1)
                .mapToDouble(weight -> weight.shape().get(0))
                .distinct()
                .toArray();
    }

    private static double[] flags(int layers, IntPredicate isSet) {
        return IntStream.range(0, layers)
                .mapToDouble(layer -> isSet.test(layer) ? 1 : 0)
                .toArray();
    }

    private Map<String, Double> ofLayer(Block layer) {
        Map<String, Double> settings = new HashMap<>(layer.settings());
        settings.put("rope.table", layer.rotary() == null ? -1.0 : tables.indexOf(layer.rotary()));
        Attention attention = layer.attention();
        if (attention != null) {
            settings.put("attention.heads", (double) attention.heads());
            settings.put("attention.kv_heads", (double) attention.keyValueHeads());
            settings.put("attention.head_size", (double) attention.headSize());
            settings.put("attention.scale", attention.scale());
            settings.put("attention.window", (double) attention.window());
            settings.put("attention.cap", attention.softCap());
        }
        return settings;
    }

    private void put(String key, double... numbers) {
        if (values.put(key, numbers) != null) {
            throw RunException.input(
                    "Invalid setting of %s: %s (the engine sets it; use another name)",
                    network.script().name(), key);
        }
    }
}
