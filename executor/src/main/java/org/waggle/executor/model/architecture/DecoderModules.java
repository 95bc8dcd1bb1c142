package org.waggle.executor.model.architecture;

import java.util.stream.Stream;
import org.waggle.common.architecture.Attention;
import org.waggle.common.architecture.Block;
import org.waggle.common.architecture.ConfigNode;
import org.waggle.common.architecture.Network;
import org.waggle.common.architecture.RotaryEmbedding;
import org.waggle.common.architecture.Script;

/**
 * Declares the weights of standard decoder modules under Llama's names, which most decoders share.
 *
 * @param config the model's configuration
 * @param hidden width of the residual stream
 */
record DecoderModules(ConfigNode config, int hidden) {
    static final String EMBEDDINGS = "model.embed_tokens";
    private static final String SCRIPTS = "/torchscript/architectures/";

    /** Reads a file of the built-in architectures' folder, and the files of that folder that it imports. */
    static Script script(String file, String... imports) {
        return Script.of(
                DecoderModules.class,
                SCRIPTS + file,
                Stream.of(imports).map(SCRIPTS::concat).toArray(String[]::new));
    }

    /** Starts a network with the embeddings and the final norm. */
    Network.Builder network(String script, int vocabulary, int maxPositions) {
        return network(script(script), vocabulary, maxPositions);
    }

    /** As {@link #network(String, int, int)}, for a script with imports. */
    Network.Builder network(Script script, int vocabulary, int maxPositions) {
        return network(script, vocabulary, hidden, maxPositions);
    }

    /** As {@link #network(Script, int, int)}, for sizes that need not come from a file. */
    static Network.Builder network(Script script, int vocabulary, int hidden, int maxPositions) {
        Network.Builder network =
                Network.builder(script, vocabulary, hidden, maxPositions).staticDecoding();
        network.outer().embedding(EMBEDDINGS, vocabulary, hidden).rmsNorm("model.norm", hidden);
        return network;
    }

    /** Appends a layer with attention and its four projections, for the script function {@code self_attention}. */
    Block.Builder layer(Network.Builder network, int index, Attention attention, RotaryEmbedding rotary) {
        Block.Builder layer = layerUpToValues(network, index, attention, rotary);
        // Stored optimizer states have each bias between the matrices.
        if (!hasAttentionBias()) {
            layer.join(3);
        }
        projection(layer, "o_proj", attention.queryWidth(), hidden);
        return layer;
    }

    /** Appends a layer with attention and separate projections of its queries, keys and values. */
    Block.Builder layerUpToValues(Network.Builder network, int index, Attention attention, RotaryEmbedding rotary) {
        if (attention.headSize() % 2 != 0) {
            throw config.unsupported("head_dim", String.valueOf(attention.headSize()), "even sizes");
        }
        Block.Builder layer = network.layer("model.layers." + index + ".")
                .attention(attention)
                .rotary(rotary.inverseFrequencies(attention.headSize()), rotary.attentionFactor());
        projection(layer, "q_proj", hidden, attention.queryWidth());
        projection(layer, "k_proj", hidden, attention.keyWidth());
        projection(layer, "v_proj", hidden, attention.keyWidth());
        return layer;
    }

    /** Declares the gate, up and down projections of a gated MLP, for the script function {@code feed_forward}. */
    void gatedMlp(Block.Builder layer, String module, int intermediate) {
        down(gateAndUp(layer, module, intermediate).join(2), module, intermediate);
    }

    /** As {@link #gatedMlp}, for a routed expert, whose projections the scripts read one by one. */
    void expert(Block.Builder layer, String module, int intermediate) {
        down(gateAndUp(layer, module, intermediate), module, intermediate);
    }

    private Block.Builder gateAndUp(Block.Builder layer, String module, int intermediate) {
        return layer.linear(module + ".gate_proj", hidden, intermediate)
                .linear(module + ".up_proj", hidden, intermediate);
    }

    private void down(Block.Builder layer, String module, int intermediate) {
        layer.linear(module + ".down_proj", intermediate, hidden).activations(intermediate);
    }

    /**
     * Returns the name of the module that holds the LM head's weights: the embeddings if they are tied, else
     * {@code lm_head}.
     */
    String head(boolean isTiedByDefault) {
        return config.flag("tie_word_embeddings", isTiedByDefault) ? EMBEDDINGS : "lm_head";
    }

    /** Declares a matrix of {@code self_attn}, with a bias if the configuration has one. */
    void projection(Block.Builder layer, String name, int inputs, int outputs) {
        layer.linear("self_attn." + name, inputs, outputs);
        if (hasAttentionBias()) {
            layer.bias();
        }
    }

    private boolean hasAttentionBias() {
        return config.flag("attention_bias", false);
    }
}
