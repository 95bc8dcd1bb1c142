package org.waggle.executor.model.architecture;

import java.util.List;
import org.waggle.common.architecture.Block;
import org.waggle.common.architecture.ConfigNode;
import org.waggle.common.architecture.Head;
import org.waggle.common.architecture.Network;

/**
 * DistilBERT (arXiv:1910.01108): BERT with different weight names, no token types and a ReLU in its classification
 * head.
 */
final class DistilBert extends Family {
    private static final String POOLER = "pre_classifier";

    DistilBert() {
        super("distilbert", "DistilBertForSequenceClassification", "DistilBertForMaskedLM", "DistilBertModel");
    }

    @Override
    public Network read(ConfigNode config) {
        EncoderSizes sizes = BertFamily.DEFAULTS.overridden(config, "dim", "hidden_dim", "n_heads");
        int hidden = sizes.hidden();
        int vocabulary = config.size("vocab_size", 30_522);
        int positions = config.size("max_position_embeddings", 512);
        Network.Builder network = Network.builder(EncoderSizes.script("bert.py"), vocabulary, hidden, positions);
        // sinusoidal_pos_embds only initializes the position table, which checkpoints store.
        sizes.embeddings(network, "distilbert.", vocabulary, positions, 0);
        network.outer().linear(POOLER, hidden, hidden).bias().activation(config, "activation", "gelu");
        network.outer().setting("eps", 1e-12).setting("padding_position", -1).setting("relu_pooler", 1);
        for (int i = 0; i < config.size("n_layers", 6); i++) {
            layer(network.layer("distilbert.transformer.layer." + i + "."), sizes);
        }
        return withBertNames(network).build(new Head.Classifier("classifier", hidden, List.of(POOLER)));
    }

    private static void layer(Block.Builder layer, EncoderSizes sizes) {
        int hidden = sizes.hidden();
        for (String projection : List.of("q_lin", "k_lin", "v_lin", "out_lin")) {
            layer.linear("attention." + projection, hidden, hidden).bias();
        }
        layer.attention(sizes.attention()).layerNorm("sa_layer_norm", hidden);
        layer.linear("ffn.lin1", hidden, sizes.intermediate()).bias();
        layer.linear("ffn.lin2", sizes.intermediate(), hidden).bias().layerNorm("output_layer_norm", hidden);
    }

    private static Network.Builder withBertNames(Network.Builder network) {
        return network.alias("transformer.layer", "encoder.layer")
                .alias("q_lin", "self.query")
                .alias("k_lin", "self.key")
                .alias("v_lin", "self.value")
                .alias("out_lin", "output.dense")
                .alias("sa_layer_norm", "attention.output.LayerNorm")
                .alias("ffn.lin1", "intermediate.dense")
                .alias("ffn.lin2", "output.dense")
                .alias("output_layer_norm", "output.LayerNorm")
                .alias(POOLER, "pooler.dense");
    }
}
