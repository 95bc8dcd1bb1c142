package org.waggle.executor.model.architecture;

import org.waggle.common.architecture.Attention;
import org.waggle.common.architecture.Block;
import org.waggle.common.architecture.ConfigNode;
import org.waggle.common.architecture.Head;
import org.waggle.common.architecture.Network;

/** GPT-2 (Radford et al., 2019) and DistilGPT2, without dropout. */
final class Gpt2 extends Family {
    private static final String EMBEDDINGS = "transformer.wte";

    Gpt2() {
        super("gpt2", "GPT2LMHeadModel", "GPT2ForSequenceClassification");
    }

    @Override
    public Network read(ConfigNode config) {
        config.require("add_cross_attention", false);
        config.require("pruned_heads", "{}");
        // Transformers accepts its usual key names as aliases of GPT-2's.
        int hidden = config.size("hidden_size", config.size("n_embd", 768));
        int positions = config.size("max_position_embeddings", config.size("n_positions", 1024));
        int layers = config.size("num_hidden_layers", config.size("n_layer", 12));
        int vocabulary = config.size("vocab_size", 50_257);
        int inner = config.size("n_inner", 4 * hidden);
        Network.Builder network = Network.builder(DecoderModules.script("gpt2.py"), vocabulary, hidden, positions)
                .staticDecoding();
        network.outer()
                .embedding(EMBEDDINGS, vocabulary, hidden)
                .embedding("transformer.wpe", positions, hidden)
                .layerNorm("transformer.ln_f", hidden)
                .setting("eps", config.number("layer_norm_epsilon", 1e-5))
                .activation(config, "activation_function", "gelu_new");
        for (int i = 0; i < layers; i++) {
            Block.Builder layer = network.layer("transformer.h." + i + ".").attention(attention(config, hidden, i));
            layer.layerNorm("ln_1", hidden);
            layer.transposedLinear("attn.c_attn", hidden, 3 * hidden).bias();
            layer.transposedLinear("attn.c_proj", hidden, hidden).bias();
            layer.layerNorm("ln_2", hidden);
            layer.transposedLinear("mlp.c_fc", hidden, inner).bias();
            layer.transposedLinear("mlp.c_proj", inner, hidden).bias();
        }
        return network.build(new Head.LanguageModel(config.flag("tie_word_embeddings", true) ? EMBEDDINGS : "lm_head"));
    }

    private static Attention attention(ConfigNode config, int hidden, int layer) {
        int heads = config.size("num_attention_heads", config.size("n_head", 12));
        if (hidden % heads != 0) {
            throw config.invalid("n_head", "a divisor of n_embd, " + hidden);
        }
        Attention attention = new Attention(heads, heads, hidden / heads);
        double scale = config.flag("scale_attn_weights", true) ? attention.scale() : 1;
        return attention.withScale(config.flag("scale_attn_by_inverse_layer_idx", false) ? scale / (layer + 1) : scale);
    }
}
