package org.waggle.executor.model.selftest;

import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.waggle.common.data.Precision;
import org.waggle.common.data.Seed;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.common.recipe.Offload;
import org.waggle.common.recipe.Quantization;
import org.waggle.executor.engine.Activations;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.engine.config.ModelConfig;
import org.waggle.executor.model.architecture.LlamaConfig;
import org.waggle.executor.model.policy.DummyModel;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.OpenPolicy;
import org.waggle.executor.model.policy.QuantizedLayers;

/**
 * A small model with fixed random weights.
 *
 * @param name identifies it in messages
 * @param spec its shape and adapter
 * @param activations whether the device under test uses gradient checkpointing
 * @param offload what it keeps in host memory during training
 * @param extraTokens lengthens one prompt of its decoding and of its backward pass; with any, its append is long too
 */
record TinyModel(String name, ModelSpec spec, Activations activations, Offload offload, int extraTokens) {
    static final int VOCABULARY = 64;

    private static final String GPT2 = """
            {"model_type": "gpt2", "vocab_size": 64, "n_embd": 64, "n_layer": 5, "n_head": 2, "n_inner": 128,
             "n_positions": 64}""";

    /** With the usual epsilon, normalizing a random recurrent layer's tiny outputs would amplify any GPU's rounding. */
    private static final String QWEN35 = """
            {"model_type": "qwen3_5_text", "vocab_size": 64, "hidden_size": 32, "intermediate_size": 64,
             "num_hidden_layers": 2, "full_attention_interval": 2, "num_attention_heads": 2, "num_key_value_heads": 1,
             "head_dim": 16, "linear_num_key_heads": 2, "linear_key_head_dim": 16, "linear_num_value_heads": 4,
             "linear_value_head_dim": 8, "rms_norm_eps": 0.01}""";

    private TinyModel(String name, ModelSpec spec, Activations activations, Offload offload) {
        this(name, spec, activations, offload, 0);
    }

    /**
     * Returns the models for a device. A GPU chooses its kernels by head size and length, so it also gets those of real
     * runs. That model's sequences share pages, and start new ones at 1,024 tokens.
     */
    static List<TinyModel> of(OptionalInt gpu) {
        ModelSpec wide = specOf(new LlamaConfig(VOCABULARY, 64, 128, 1, 2, 1, 128, 2048, 10_000, 1e-5, false).shape());
        TinyModel lengthy = new TinyModel("Llama with long sequences", wide, Activations.KEPT, Offload.NONE, 1006);
        return gpu.isEmpty()
                ? all()
                : Stream.concat(all().stream(), Stream.of(lengthy)).toList();
    }

    /**
     * Returns the test models, which cover standard layers and others. The Llama has five layers, because a CPU always
     * trains the outer four in float32.
     */
    static List<TinyModel> all() {
        ModelSpec llama = specOf(new LlamaConfig(VOCABULARY, 64, 128, 5, 4, 2, 32, 64, 10_000, 1e-5, false).shape());
        ModelSpec gpt2 = specOf(ModelConfig.read(GPT2, "the self-test"));
        ModelSpec qwen = specOf(ModelConfig.read(QWEN35, "the self-test"));
        ModelSpec adapted = withLora(llama, "q_proj", "v_proj", "down_proj");
        return List.of(
                new TinyModel("Llama", llama, Activations.KEPT, Offload.NONE),
                new TinyModel("Llama with LoRA", adapted, Activations.RECOMPUTED, Offload.NONE),
                new TinyModel("GPT-2", gpt2, Activations.RECOMPUTED, Offload.NONE),
                new TinyModel("Qwen3.5", qwen, Activations.RECOMPUTED, Offload.NONE),
                new TinyModel(
                        "Llama with an offloaded NF4 base",
                        quantized(adapted, Quantization.NF4),
                        Activations.RECOMPUTED,
                        Offload.BASE),
                new TinyModel(
                        "GPT-2 with an offloaded FP4 base",
                        quantized(withLora(gpt2, "c_attn", "c_fc"), Quantization.FP4),
                        Activations.RECOMPUTED,
                        Offload.BASE));
    }

    private static ModelSpec withLora(ModelSpec spec, String... targets) {
        return spec.with(new Lora(8, 2, List.of(targets)), spec.files());
    }

    /**
     * Returns the spec with its linear layers in a 4-bit format, except in layer 1, so that both quantized and
     * unquantized matrices are uploaded to the device.
     */
    private static ModelSpec quantized(ModelSpec spec, Quantization format) {
        Set<String> names = spec.shape().layout().parameters().stream()
                .filter(Parameter::isLinear)
                .map(Parameter::name)
                .filter(name -> !name.contains(".1."))
                .collect(Collectors.toSet());
        return spec.withQuantized(new QuantizedLayers(format, names));
    }

    private static ModelSpec specOf(TextShape shape) {
        return DummyModel.of(shape).spec();
    }

    /** Returns fixed random token ids, [count]. */
    static int[] tokens(int sequence, int count) {
        Seed seed = new Seed(sequence).at("tokens");
        return IntStream.range(0, count)
                .map(i -> (int) (VOCABULARY * seed.at(i).uniform()))
                .toArray();
    }

    /** Loads the weights as a run does. The caller closes the result. */
    OpenPolicy open(ComputeSettings settings) {
        return spec.adapter() instanceof Lora
                ? adapted(OpenPolicy.frozen(spec, settings, base()))
                : openPlain(settings);
    }

    /**
     * Opens the model like {@link #open}, but without quantization: any quantized weights are dequantized in Java
     * first.
     */
    OpenPolicy openPlain(ComputeSettings settings) {
        return adapted(OpenPolicy.of(specOf(spec.text()), settings, base().source(settings.precision())));
    }

    private OpenPolicy adapted(OpenPolicy base) {
        if (!(spec.adapter() instanceof Lora lora)) {
            return base;
        }
        try (base) {
            return base.adapted(spec, lora, trained().source(Precision.FLOAT32));
        }
    }

    /** Returns the initial values of the trained parameters. */
    float[] trainedWeights() {
        return trained().read(0, (int) spec.parameters());
    }

    private TinyWeights base() {
        return new TinyWeights(spec.shape().layout().parameters(), spec.quantized());
    }

    private TinyWeights trained() {
        return new TinyWeights(spec.trained(), QuantizedLayers.NONE);
    }
}
