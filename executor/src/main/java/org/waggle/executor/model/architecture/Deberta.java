package org.waggle.executor.model.architecture;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.waggle.common.architecture.Block;
import org.waggle.common.architecture.ConfigNode;
import org.waggle.common.architecture.Head;
import org.waggle.common.architecture.Network;

/** DeBERTa-v2 (arXiv:2006.03654) and DeBERTa-v3, which has the same model type. */
final class Deberta extends Family {
    private static final EncoderSizes DEFAULTS = new EncoderSizes(1536, 6144, 24);
    private static final String ENCODER = "deberta.encoder.";
    private static final String RELATIVE = "relative_attention";

    /**
     * Number of attention score arrays that a layer holds at once per head: content scores, relative-position scores
     * and attention weights.
     */
    private static final long SCORE_COPIES = 4;

    Deberta() {
        super("deberta-v2", "DebertaV2ForSequenceClassification", "DebertaV2ForMaskedLM", "DebertaV2Model");
    }

    @Override
    public Network read(ConfigNode config) {
        EncoderSizes sizes = EncoderSizes.of(config, DEFAULTS);
        int hidden = sizes.hidden();
        config.require("embedding_size", hidden);
        config.require("pooler_hidden_size", hidden);
        config.require("attention_head_size", hidden / sizes.heads());
        int vocabulary = config.size("vocab_size", 128_100);
        int positions = config.size("max_position_embeddings", 512);
        int absolute = config.flag("position_biased_input", true) ? positions : 0;
        Network.Builder network = Network.builder(EncoderSizes.script("deberta.py"), vocabulary, hidden, positions);
        sizes.embeddings(network, "deberta.", vocabulary, absolute, config.integer("type_vocab_size", 0));
        Block.Builder outer = network.outer();
        outer.setting("eps", config.number("layer_norm_eps", 1e-7)).activation(config, "hidden_act", "gelu");
        relativePositions(config, outer, hidden, positions);
        convolution(config, outer, hidden);
        geluOrTanh(config, outer.linear("pooler.dense", hidden, hidden).bias(), "pooler_hidden_act", "gelu");
        layers(config, network, sizes, positions);
        return network.build(new Head.Classifier("classifier", hidden, List.of()));
    }

    private static void layers(ConfigNode config, Network.Builder network, EncoderSizes sizes, int positions) {
        List<String> terms = options(config, "pos_att_type", List.of("c2p", "p2c"));
        List<String> used = config.flag(RELATIVE, false) ? terms : List.of();
        boolean isShared = config.flag("share_att_key", false);
        network.outer()
                .setting("c2p", used.contains("c2p") ? 1 : 0)
                .setting("p2c", used.contains("p2c") ? 1 : 0)
                .setting("shared_projections", isShared ? 1 : 0);
        Stream<String> positional = used.stream()
                .filter(term -> !isShared)
                .map(term -> term.equals("c2p") ? "pos_key_proj" : "pos_query_proj");
        List<String> projections = Stream.concat(Stream.of("query_proj", "key_proj", "value_proj"), positional)
                .toList();
        // As in transformers, the listed terms count toward the scale even without relative attention.
        double scale = 1 / Math.sqrt((1.0 + terms.size()) * sizes.hidden() / sizes.heads());
        for (int i = 0; i < config.size("num_hidden_layers", 24); i++) {
            sizes.layer(network.layer(ENCODER + "layer." + i + "."), projections)
                    .attention(sizes.attention().withScale(scale))
                    .activations((i == 0 ? SCORE_COPIES : 1) * sizes.heads() * positions);
        }
    }

    private static void relativePositions(ConfigNode config, Block.Builder outer, int hidden, int positions) {
        if (config.flag(RELATIVE, false)) {
            int distance = positive(config, "max_relative_positions", positions);
            int buckets = positive(config, "position_buckets", 0);
            if (buckets == 1 || (buckets > 0 && buckets / 2 >= distance - 1)) {
                throw config.invalid("position_buckets", "in [2, %d)".formatted(2 * (distance - 1)));
            }
            int span = buckets > 0 ? buckets : distance;
            outer.embedding(ENCODER + "rel_embeddings", 2 * span, hidden);
            outer.setting("span", span).setting("max_distance", distance).setting("bucketed", buckets > 0 ? 1 : 0);
        }
        if (!options(config, "norm_rel_ebd", List.of("layer_norm")).isEmpty()) {
            outer.layerNorm(ENCODER + "LayerNorm", hidden);
        }
    }

    private static void convolution(ConfigNode config, Block.Builder outer, int hidden) {
        int width = positive(config, "conv_kernel_size", 0);
        if (width == 0) {
            return;
        }
        if (width % 2 == 0) {
            throw config.invalid("conv_kernel_size", "odd");
        }
        config.require("conv_groups", 1);
        outer.tensor(ENCODER + "conv.conv.weight", hidden, hidden, width).bias().activations((width + 1L) * hidden);
        geluOrTanh(config, outer.layerNorm(ENCODER + "conv.LayerNorm", hidden), "conv_act", "tanh");
    }

    private static void geluOrTanh(ConfigNode config, Block.Builder outer, String key, String otherwise) {
        outer.setting(
                key + "_is_gelu", config.oneOf(key, otherwise, "gelu", "tanh").equals("gelu") ? 1 : 0);
    }

    /**
     * Returns a key's value if it is positive, else {@code otherwise}. DeBERTa's configuration uses 0 or -1 for
     * "unset".
     */
    private static int positive(ConfigNode config, String key, int otherwise) {
        return config.integer(key, 0) > 0 ? config.size(key) : otherwise;
    }

    /** Returns the options that a key selects. The key's value may be a list or a string such as {@code p2c|c2p}. */
    private static List<String> options(ConfigNode config, String key, List<String> supported) {
        List<String> given = config.node().path(key).isTextual()
                ? List.of(config.text(key, "").toLowerCase(Locale.ROOT).strip().split("\\s*\\|\\s*", -1))
                : config.texts(key);
        for (String option : given) {
            if (!supported.contains(option) && !List.of("", "none").contains(option)) {
                throw config.unsupported(key, option, String.join(", ", supported) + ", none");
            }
        }
        return supported.stream().filter(given::contains).toList();
    }
}
