package org.waggle.executor.model.architecture;

import java.util.List;
import org.waggle.common.architecture.Architecture;
import org.waggle.common.architecture.Attention;
import org.waggle.common.architecture.Block;
import org.waggle.common.architecture.ConfigNode;
import org.waggle.common.architecture.Head;
import org.waggle.common.architecture.Network;
import org.waggle.common.architecture.RopeConfig;
import org.waggle.common.architecture.RotaryEmbedding;
import org.waggle.common.architecture.SlidingWindows;

/** Gemma 2 (arXiv:2408.00118) and the text model of Gemma 3 (arXiv:2503.19786), with transformers' defaults. */
enum Gemma implements Architecture {
    /** Every other layer has a sliding window; attention scores and logits have soft caps. */
    GEMMA2 {
        @Override
        public String modelType() {
            return "gemma2";
        }

        @Override
        public List<String> classes() {
            return List.of("Gemma2ForCausalLM", "Gemma2ForSequenceClassification");
        }

        @Override
        public Network read(ConfigNode config) {
            RotaryEmbedding rotary = RopeConfig.read(config, 10_000);
            Attention attention = attention(config).withSoftCap(softCap(config, ATTENTION_CAP, 50));
            Network.Builder network = network(config, 256_000, rotary.maxPositions(config.size(POSITIONS, 8192)));
            List<Integer> windows = windows(config, 2);
            for (int i = 0; i < windows.size(); i++) {
                layer(config, network, i, attention.withWindow(windows.get(i)), rotary);
            }
            return network.build(head(config, 30));
        }
    },
    /** Queries and keys are normalized, and layers with a sliding window have their own RoPE. */
    GEMMA3 {
        @Override
        public String modelType() {
            return "gemma3_text";
        }

        @Override
        public List<String> classes() {
            return List.of("Gemma3ForCausalLM", "Gemma3TextForSequenceClassification");
        }

        @Override
        public Network read(ConfigNode config) {
            // Transformers accepts this key for Gemma 3 but never applies it, so what a model means by it is unknown.
            config.require(ATTENTION_CAP, "null");
            RotaryEmbedding global = RopeConfig.ofLayerType(config, "full_attention", "rope_theta", 1_000_000);
            RotaryEmbedding local = RopeConfig.ofLayerType(config, "sliding_attention", "rope_local_base_freq", 10_000);
            Attention attention = attention(config);
            int positions = local.maxPositions(global.maxPositions(config.size(POSITIONS, 131_072)));
            Network.Builder network = network(config, 262_208, positions);
            List<Integer> windows = windows(config, config.size("sliding_window_pattern", 6));
            for (int i = 0; i < windows.size(); i++) {
                int window = windows.get(i);
                layer(config, network, i, attention.withWindow(window), window > 0 ? local : global)
                        .rmsNorm("self_attn.q_norm", attention.headSize())
                        .rmsNorm("self_attn.k_norm", attention.headSize())
                        .activations(2L * (attention.queryWidth() + attention.keyWidth()));
            }
            return network.build(head(config, 0));
        }
    };

    private static final String ATTENTION_CAP = "attn_logit_softcapping";
    private static final String POSITIONS = "max_position_embeddings";

    private static DecoderModules modules(ConfigNode config) {
        return new DecoderModules(config, config.size("hidden_size", 2304));
    }

    private static Network.Builder network(ConfigNode config, int defaultVocabulary, int maxPositions) {
        Network.Builder network =
                modules(config).network("gemma.py", config.size("vocab_size", defaultVocabulary), maxPositions);
        network.standardLayers()
                .outer()
                .setting("eps", config.number("rms_norm_eps", 1e-6))
                .activation(config, "hidden_activation", "gelu_pytorch_tanh");
        return network;
    }

    private static Attention attention(ConfigNode config) {
        config.require("use_bidirectional_attention", false);
        return new Attention(
                        config.size("num_attention_heads", 8),
                        config.size("num_key_value_heads", 4),
                        config.size("head_dim", 256))
                .withScale(1 / Math.sqrt(config.number("query_pre_attn_scalar", 256)));
    }

    /**
     * Returns each layer's sliding window, 0 for full attention. Without {@code layer_types}, every {@code period}-th
     * layer has full attention.
     */
    private static List<Integer> windows(ConfigNode config, int period) {
        int window = SlidingWindows.size(config, 4096);
        if (window == 0) {
            throw config.invalid("sliding_window", "a number of tokens");
        }
        return SlidingWindows.read(
                config, config.size("num_hidden_layers", 26), window, layer -> (layer + 1) % period != 0);
    }

    private static Block.Builder layer(
            ConfigNode config, Network.Builder network, int index, Attention attention, RotaryEmbedding rotary) {
        DecoderModules modules = modules(config);
        Block.Builder layer = modules.layer(network, index, attention, rotary);
        modules.gatedMlp(layer, "mlp", config.size("intermediate_size", 9216));
        for (String norm : List.of("input", "post_attention", "pre_feedforward", "post_feedforward")) {
            layer.rmsNorm(norm + "_layernorm", modules.hidden());
        }
        return layer;
    }

    private static Head head(ConfigNode config, double defaultCap) {
        return new Head.LanguageModel(
                modules(config).head(true), 1, softCap(config, "final_logit_softcapping", defaultCap));
    }

    /**
     * Returns the soft cap that a key sets, or {@code whenAbsent} without the key. An explicit null gives 0, which
     * turns the cap off.
     */
    private static double softCap(ConfigNode config, String key, double whenAbsent) {
        return config.number(key, config.node().has(key) ? 0 : whenAbsent);
    }
}
