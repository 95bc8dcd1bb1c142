package org.waggle.executor.model.architecture;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import org.waggle.common.recipe.ModelRecipe.RandomLlama;
import org.waggle.executor.engine.TextShape;

/**
 * A Llama that is defined by its sizes instead of a model folder.
 *
 * @param recipe the sizes
 * @param vocabulary number of token ids
 */
public record PlainLlama(RandomLlama recipe, int vocabulary) {
    private static final double NORM_EPSILON = 1e-5;

    /** The shape of SmolLM2-135M, for benchmarks without a download. */
    public static final TextShape SMOL_LM2 =
            new LlamaConfig(49_152, 576, 1_536, 30, 9, 3, 64, 8_192, 100_000, NORM_EPSILON, true).shape();

    /** Returns the language model's shape. */
    public TextShape shape() {
        return decoder().shape();
    }

    /** Returns the content of {@code config.json} with these special token ids, for transformers 4 and 5. */
    public String config(int endOfSequence, int padding) {
        LlamaConfig shape = decoder();
        double theta = shape.rotary().theta();
        ObjectNode config = JsonNodeFactory.instance.objectNode();
        config.putArray("architectures").add("LlamaForCausalLM");
        config.put("model_type", "llama")
                .put("attention_bias", false)
                .put("attention_dropout", 0.0)
                .putNull("bos_token_id")
                .put("dtype", "float32")
                .put("torch_dtype", "float32")
                .put("eos_token_id", endOfSequence)
                .put("head_dim", shape.headSize())
                .put("hidden_act", "silu")
                .put("hidden_size", shape.hidden())
                .put("intermediate_size", shape.intermediate())
                .put("max_position_embeddings", shape.maxPositions())
                .put("mlp_bias", false)
                .put("num_attention_heads", shape.heads())
                .put("num_hidden_layers", shape.layers())
                .put("num_key_value_heads", shape.keyValueHeads())
                .put("pad_token_id", padding)
                .put("rms_norm_eps", shape.normEpsilon())
                .put("rope_theta", theta)
                .put("tie_word_embeddings", shape.tiedEmbeddings())
                .put("use_cache", true)
                .put("vocab_size", shape.vocabulary());
        config.putObject("rope_parameters").put("rope_theta", theta).put("rope_type", "default");
        return config.toPrettyString() + "\n";
    }

    private LlamaConfig decoder() {
        return new LlamaConfig(
                vocabulary,
                recipe.hiddenSize(),
                recipe.intermediateSize(),
                recipe.layers(),
                recipe.heads(),
                recipe.keyValueHeads(),
                recipe.hiddenSize() / recipe.heads(),
                recipe.maxPositions(),
                recipe.ropeTheta(),
                NORM_EPSILON,
                recipe.tiedEmbeddings());
    }
}
