package org.waggle.executor.model.architecture;

import java.util.List;
import org.waggle.common.architecture.Attention;
import org.waggle.common.architecture.Block;
import org.waggle.common.architecture.ConfigNode;
import org.waggle.common.architecture.Network;
import org.waggle.common.architecture.Script;

/**
 * The sizes of a BERT-like encoder, and the weights that {@code encoder.py} reads.
 *
 * @param hidden width of the residual stream
 * @param intermediate width of the feed-forward layer
 * @param heads number of attention heads
 */
record EncoderSizes(int hidden, int intermediate, int heads) {
    /**
     * Reads the sizes from a {@code config.json} that uses BERT's key names. Absent keys take their values from
     * {@code defaults}.
     */
    static EncoderSizes of(ConfigNode config, EncoderSizes defaults) {
        return defaults.overridden(config, "hidden_size", "intermediate_size", "num_attention_heads");
    }

    /** Returns an architecture's script together with {@code encoder.py}. */
    static Script script(String name) {
        return DecoderModules.script(name, "encoder.py");
    }

    /** Replaces the sizes that a configuration sets. */
    EncoderSizes overridden(ConfigNode config, String hiddenKey, String intermediateKey, String headsKey) {
        EncoderSizes sizes = new EncoderSizes(
                config.size(hiddenKey, hidden),
                config.size(intermediateKey, intermediate),
                config.size(headsKey, heads));
        if (sizes.hidden % sizes.heads != 0) {
            throw config.invalid(headsKey, "a divisor of %s %d".formatted(hiddenKey, sizes.hidden));
        }
        return sizes;
    }

    Attention attention() {
        return new Attention(heads, heads, hidden / heads);
    }

    /**
     * Declares the embedding tables and their layer norm, with {@code prefix} before each weight name. The position or
     * token-type table is omitted if its size is 0.
     */
    void embeddings(Network.Builder network, String prefix, int vocabulary, int positions, int types) {
        Block.Builder outer = network.alias(prefix, "").outer();
        outer.embedding(prefix + "embeddings.word_embeddings", vocabulary, hidden);
        if (positions > 0) {
            outer.embedding(prefix + "embeddings.position_embeddings", positions, hidden);
        }
        if (types > 0) {
            outer.embedding(prefix + "embeddings.token_type_embeddings", types, hidden);
        }
        outer.layerNorm(prefix + "embeddings.LayerNorm", hidden).setting("token_types", types);
    }

    /** Declares a layer under BERT's names, with these projections in its self-attention. */
    Block.Builder layer(Block.Builder layer, List<String> projections) {
        projections.forEach(
                name -> layer.linear("attention.self." + name, hidden, hidden).bias());
        layer.linear("attention.output.dense", hidden, hidden).bias().layerNorm("attention.output.LayerNorm", hidden);
        layer.linear("intermediate.dense", hidden, intermediate).bias();
        layer.linear("output.dense", intermediate, hidden).bias().layerNorm("output.LayerNorm", hidden);
        return layer.attention(attention());
    }
}
