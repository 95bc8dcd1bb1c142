package org.waggle.executor.model.architecture;

import org.waggle.common.architecture.Attention;
import org.waggle.common.architecture.Block;
import org.waggle.common.architecture.ConfigNode;
import org.waggle.common.architecture.Head;
import org.waggle.common.architecture.Network;
import org.waggle.common.architecture.RopeConfig;
import org.waggle.common.architecture.RotaryEmbedding;

/** GPT-NeoX (arXiv:2204.06745), the architecture of Pythia, with transformers' defaults and without dropout. */
final class GptNeoX extends Family {
    private static final String EMBEDDINGS = "gpt_neox.embed_in";

    /** Transformers 5 calls this module {@code lm_head} in memory, but still saves it under the published name. */
    private static final String HEAD = "embed_out";

    GptNeoX() {
        super("gpt_neox", "GPTNeoXForCausalLM", "GPTNeoXForSequenceClassification");
    }

    @Override
    public Network read(ConfigNode config) {
        int vocabulary = config.size("vocab_size", 50_432);
        int hidden = config.size("hidden_size", 6144);
        RotaryEmbedding rotary =
                RopeConfig.partial(config, config.number("rotary_emb_base", 10_000), config.number("rotary_pct", 0.25));
        int positions = rotary.maxPositions(config.size("max_position_embeddings", 2048));
        Network.Builder network = Network.builder(DecoderModules.script("gpt_neox.py"), vocabulary, hidden, positions)
                .staticDecoding();
        network.outer()
                .embedding(EMBEDDINGS, vocabulary, hidden)
                .layerNorm("gpt_neox.final_layer_norm", hidden)
                .setting("eps", config.number("layer_norm_eps", 1e-5))
                .setting("parallel_residual", config.flag("use_parallel_residual", true) ? 1 : 0)
                .activation(config, "hidden_act", "gelu");
        int intermediate = config.size("intermediate_size", 24_576);
        for (int i = 0; i < config.size("num_hidden_layers", 44); i++) {
            Block.Builder layer = network.layer("gpt_neox.layers." + i + ".").layerNorm("input_layernorm", hidden);
            declareAttention(layer, config, hidden, rotary);
            layer.layerNorm("post_attention_layernorm", hidden);
            layer.linear("mlp.dense_h_to_4h", hidden, intermediate).bias();
            layer.linear("mlp.dense_4h_to_h", intermediate, hidden).bias();
        }
        return network.build(new Head.LanguageModel(config.flag("tie_word_embeddings", false) ? EMBEDDINGS : HEAD));
    }

    private static void declareAttention(Block.Builder layer, ConfigNode config, int hidden, RotaryEmbedding rotary) {
        int heads = config.size("num_attention_heads", 64);
        if (hidden % heads != 0) {
            throw config.invalid("num_attention_heads", "a divisor of hidden_size, " + hidden);
        }
        layer.attention(new Attention(heads, heads, hidden / heads))
                .rotary(rotary.inverseFrequencies(hidden / heads), rotary.attentionFactor());
        projection(layer, config, "query_key_value", hidden, 3 * hidden);
        projection(layer, config, "dense", hidden, hidden);
    }

    private static void projection(Block.Builder layer, ConfigNode config, String name, int inputs, int outputs) {
        layer.linear("attention." + name, inputs, outputs);
        if (config.flag("attention_bias", true)) {
            layer.bias();
        }
    }
}
