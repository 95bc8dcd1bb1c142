package org.waggle.executor.model.architecture;

import java.util.List;
import java.util.stream.Stream;
import org.waggle.common.architecture.Architecture;
import org.waggle.common.architecture.ConfigNode;
import org.waggle.common.architecture.Head;
import org.waggle.common.architecture.Network;

/**
 * BERT (arXiv:1810.04805), and RoBERTa, which differs in its position ids and in the weight names of its classification
 * head.
 */
enum BertFamily implements Architecture {
    BERT("bert", "Bert", 30_522),
    ROBERTA("roberta", "Roberta", 50_265),
    XLM_ROBERTA("xlm-roberta", "XLMRoberta", 30_522);

    /** The sizes of BERT-base, which transformers defaults to. */
    static final EncoderSizes DEFAULTS = new EncoderSizes(768, 3072, 12);

    private final String modelType;
    private final String classPrefix;
    private final int defaultVocabulary;

    BertFamily(String modelType, String classPrefix, int defaultVocabulary) {
        this.modelType = modelType;
        this.classPrefix = classPrefix;
        this.defaultVocabulary = defaultVocabulary;
    }

    @Override
    public String modelType() {
        return modelType;
    }

    @Override
    public List<String> classes() {
        Stream<String> common = Stream.of("ForSequenceClassification", "ForMaskedLM", "Model");
        return Stream.concat(common, this == BERT ? Stream.of("ForPreTraining") : Stream.empty())
                .map(task -> classPrefix + task)
                .toList();
    }

    @Override
    public Network read(ConfigNode config) {
        config.require("is_decoder", false);
        config.require("add_cross_attention", false);
        config.require("position_embedding_type", "absolute");
        EncoderSizes sizes = EncoderSizes.of(config, DEFAULTS);
        int vocabulary = config.size("vocab_size", defaultVocabulary);
        int positions = config.size("max_position_embeddings", 512);
        int padding = this == BERT ? -1 : paddingPosition(config, positions);
        String prefix = this == BERT ? "bert." : "roberta.";
        Network.Builder network =
                Network.builder(EncoderSizes.script("bert.py"), vocabulary, sizes.hidden(), positions - padding - 1);
        sizes.embeddings(network, prefix, vocabulary, positions, config.size("type_vocab_size", 2));
        network.outer()
                .setting("eps", config.number("layer_norm_eps", 1e-12))
                .setting("padding_position", padding)
                .setting("relu_pooler", 0)
                .activation(config, "hidden_act", "gelu");
        for (int i = 0; i < config.size("num_hidden_layers", 12); i++) {
            sizes.layer(network.layer(prefix + "encoder.layer." + i + "."), List.of("query", "key", "value"));
        }
        return network.build(head(network, sizes.hidden()));
    }

    private static int paddingPosition(ConfigNode config, int positions) {
        int padding = config.integer("pad_token_id", 1);
        if (padding < 0 || padding >= positions - 1) {
            throw config.invalid("pad_token_id", "in [0, %d), as positions start after it".formatted(positions - 1));
        }
        return padding;
    }

    private Head head(Network.Builder network, int hidden) {
        if (this == BERT) {
            network.outer().linear("bert.pooler.dense", hidden, hidden).bias();
            return new Head.Classifier("classifier", hidden, List.of());
        }
        network.alias("classifier.dense", "pooler.dense").alias("classifier.out_proj", "classifier");
        network.outer().linear("classifier.dense", hidden, hidden).bias();
        return new Head.Classifier("classifier.out_proj", hidden, List.of("classifier.dense"));
    }
}
