package org.waggle.executor.engine.network;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.FloatBuffer;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.waggle.common.architecture.RopeScaling;
import org.waggle.common.architecture.RotaryEmbedding;
import org.waggle.common.data.Seed;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.engine.GoldenTensors;
import org.waggle.executor.engine.ParameterLayout;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.engine.WeightSource;
import org.waggle.executor.engine.config.ModelConfig;
import org.waggle.executor.engine.decoding.GeneratingPolicy;
import org.waggle.executor.model.architecture.LlamaConfig;
import org.waggle.executor.model.architecture.LlamaVariant;
import org.waggle.executor.model.architecture.OptionalParameter;
import org.waggle.executor.text.tokenizer.Tokenizer;

/** Policies for tests. */
public final class TestPolicies {
    public static final ComputeSettings ONE_THREAD = ComputeSettings.cpu(1, 7);
    static final String LLAMA_TIED = "models/llama-tied/";
    private static final String INDEX = "model.safetensors.index.json";

    /** A small decoder with all optional parameters. */
    public static final LlamaConfig EVERYTHING_CONFIG = small(EnumSet.allOf(OptionalParameter.class));

    public static final NetworkShape EVERYTHING = EVERYTHING_CONFIG.shape();

    /** A small decoder with windows, a layer without RoPE, partial YaRN, multipliers, scaled queries and fusions. */
    public static final NetworkShape VARIANT = new LlamaConfig(
                    37,
                    32,
                    48,
                    3,
                    4,
                    2,
                    8,
                    256,
                    new RotaryEmbedding(500, new RopeScaling.Yarn(4, 64, 32, 1, true, 1.1), 0.75),
                    1e-5,
                    false,
                    Set.of(),
                    new LlamaVariant(
                            List.of(3, 0, 9),
                            Set.of(1),
                            new LlamaVariant.Multipliers(3, 0.15, 0.6, 0.5),
                            new LlamaVariant.QueryScaling(0.5, 4),
                            LlamaVariant.Names.PHI3))
            .shape();

    private TestPolicies() {}

    static LlamaConfig small(Set<OptionalParameter> optional) {
        RotaryEmbedding rotary = new RotaryEmbedding(500, new RopeScaling.Linear(2));
        return new LlamaConfig(37, 32, 48, 2, 4, 2, 8, 256, rotary, 1e-5, false, optional, LlamaVariant.llama(2, 8));
    }

    public static GeneratingPolicy golden() {
        return golden(LLAMA_TIED);
    }

    public static GeneratingPolicy golden(String folder) {
        TextShape shape = ModelConfig.read(GoldenTensors.text(folder + "config.json"), "config.json");
        Map<String, GoldenTensors> files = new HashMap<>();
        return open(
                shape,
                ONE_THREAD,
                sink -> shape.layout()
                        .parameters()
                        .forEach(parameter -> sink.fill(
                                parameter.offset(),
                                files.computeIfAbsent(file(folder, parameter.name()), GoldenTensors::open)
                                        .raw(parameter.name()))));
    }

    private static String file(String folder, String tensor) {
        if (!GoldenTensors.exists(folder + INDEX)) {
            return folder + "model.safetensors";
        }
        return folder
                + GoldenTensors.json(folder + INDEX)
                        .get("weight_map")
                        .get(tensor)
                        .textValue();
    }

    public static Tokenizer goldenTokenizer() {
        return Tokenizer.of(
                GoldenTensors.text(LLAMA_TIED + "tokenizer.json"),
                GoldenTensors.text(LLAMA_TIED + "tokenizer_config.json"));
    }

    public static GeneratingPolicy open(TextShape shape, ComputeSettings settings, WeightSource source) {
        return (GeneratingPolicy) shape.open(settings, source);
    }

    public static GeneratingPolicy random(TextShape shape, double deviation) {
        return open(shape, ONE_THREAD, source(randomValues(shape, deviation)));
    }

    /** Returns normally distributed weights, with norm weights near 1. */
    public static float[] randomValues(TextShape shape, double deviation) {
        ParameterLayout layout = shape.layout();
        float[] values = new float[(int) layout.size()];
        Seed seed = new Seed(7);
        for (ParameterLayout.Parameter parameter : layout.parameters()) {
            for (long i = parameter.offset(); i < parameter.offset() + parameter.size(); i++) {
                values[(int) i] = (float)
                        ((parameter.isMatrix() ? 0 : 1) + deviation * seed.at(i).normal());
            }
        }
        return values;
    }

    public static WeightSource source(float[] values) {
        return sink -> sink.fill(0, bytes(values));
    }

    public static ByteBuffer bytes(float[] values) {
        ByteBuffer buffer = ByteBuffer.allocate(values.length * Float.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        buffer.asFloatBuffer().put(values);
        return buffer;
    }

    public static float[] floats(FloatBuffer buffer) {
        float[] values = new float[buffer.remaining()];
        buffer.get(values);
        return values;
    }
}
