package org.waggle.executor.model.architecture;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.waggle.common.architecture.Attention;
import org.waggle.common.architecture.Block;
import org.waggle.common.architecture.ConfigNode;
import org.waggle.common.architecture.SlidingWindows;
import org.waggle.executor.engine.config.LayerOverrides;

/**
 * The attention of Gemma 4's layers. Sliding and full layers differ in their heads and RoPE, and full layers may use
 * their keys as values. The last {@code num_kv_shared_layers} have no keys and values of their own, but read those of
 * the last earlier layer of their type.
 */
final class Gemma4Attention {
    private static final String SHARED = "num_kv_shared_layers";

    private final DecoderModules modules;
    private final ConfigNode config;
    private final boolean keysAreValues;
    private final List<Attention> attention;
    private final int firstShared;

    Gemma4Attention(DecoderModules modules, LayerOverrides overrides, int defaultWindow) {
        this.modules = modules;
        this.config = modules.config();
        // Text is causal even where the tokens of an image see each other.
        config.require("use_bidirectional_attention", "vision");
        config.require("is_causal", true);
        this.keysAreValues = config.flag("attention_k_eq_v", false);
        List<Integer> windows = windows(config, defaultWindow);
        this.attention = IntStream.range(0, windows.size())
                .mapToObj(i -> read(overrides.ofLayer(config, i, windows.size()), windows.get(i)))
                .toList();
        if (attention.stream().distinct().count() > windows.stream().distinct().count()) {
            throw config.invalid(LayerOverrides.KEY, "the same for all layers of a type");
        }
        this.firstShared = layers() - config.integer(SHARED, 0);
        if (firstShared < 1
                || firstShared > layers()
                || !attention.subList(0, firstShared).containsAll(attention)) {
            throw config.invalid(SHARED, "at least 0, and leave a layer of each type that has its own keys");
        }
    }

    int layers() {
        return attention.size();
    }

    boolean readsSharedKeys(int layer) {
        return layer >= firstShared;
    }

    /** Returns the context length in tokens, given {@code max_position_embeddings}. */
    int maxPositions(int configured) {
        return attention.stream()
                .mapToInt(own -> Gemma4Rope.of(config, own).whole().maxPositions(configured))
                .min()
                .orElseThrow();
    }

    /** Returns the values per token of the shared keys and values and their gradients, which last the whole pass. */
    long sharedActivations() {
        return attention.stream()
                .skip(firstShared)
                .distinct()
                .mapToLong(own -> 4L * own.keyWidth())
                .sum();
    }

    /** Declares a layer's {@code self_attn}. */
    void declare(Block.Builder layer, int index) {
        Attention own = attention.get(index);
        Gemma4Rope rope = Gemma4Rope.of(config, own);
        layer.attention(own)
                .rotary(rope.inverseFrequencies(own.headSize()), rope.whole().attentionFactor());
        modules.projection(layer, "q_proj", modules.hidden(), own.queryWidth());
        modules.projection(layer, "o_proj", own.queryWidth(), modules.hidden());
        layer.rmsNorm("self_attn.q_norm", own.headSize()).activations(2L * (own.queryWidth() + own.keyWidth()));
        int source = attention.subList(0, firstShared).lastIndexOf(own);
        if (readsSharedKeys(index)) {
            layer.keysFrom(source);
            return;
        }
        modules.projection(layer, "k_proj", modules.hidden(), own.keyWidth());
        if (!keysAreValues || own.window() > 0) {
            modules.projection(layer, "v_proj", modules.hidden(), own.keyWidth());
        }
        layer.rmsNorm("self_attn.k_norm", own.headSize())
                .activations(2L * own.keyWidth())
                .setting("shares_keys", index == source && readsSharedKeys(attention.lastIndexOf(own)) ? 1 : 0);
    }

    /** Returns each layer's sliding window, 0 for full attention. As in transformers, the last layer is always full. */
    private static List<Integer> windows(ConfigNode config, int defaultWindow) {
        List<Integer> windows = new ArrayList<>(SlidingWindows.read(
                config,
                config.size("num_hidden_layers", 30),
                config.size("sliding_window", defaultWindow),
                layer -> (layer + 1) % 6 != 0));
        windows.set(windows.size() - 1, 0);
        return windows;
    }

    /** Transformers saves the sizes of full layers as overrides, which replace the published models' keys for them. */
    private Attention read(ConfigNode layer, int window) {
        int keyHeads = layer.size("num_key_value_heads", 4);
        int headSize = layer.size("head_dim", 256);
        if (window == 0 && !config.node().has(LayerOverrides.KEY)) {
            keyHeads = keysAreValues ? config.size("num_global_key_value_heads", keyHeads) : keyHeads;
            headSize = config.size("global_head_dim", 512);
        }
        if (headSize % 2 != 0) {
            throw config.unsupported("head size", String.valueOf(headSize), "even sizes");
        }
        return new Attention(config.size("num_attention_heads", 8), keyHeads, headSize, 1, window, 0);
    }
}
