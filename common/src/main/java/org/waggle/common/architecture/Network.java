package org.waggle.common.architecture;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.waggle.common.failure.Check;

/**
 * A model as a forward pass and the weights and settings that it reads. The engine derives gradients, LoRA, cached
 * decoding and memory estimates from it. The order of the weights is that of the optimizer state in checkpoints.
 *
 * @param script the forward pass
 * @param vocabulary number of token ids
 * @param hidden width of the residual stream
 * @param maxPositions context length in tokens
 * @param outer what {@code embed} and {@code finish} use, and what all layers share
 * @param layers the weights and settings of each layer
 * @param head the output
 * @param aliases renamings from the checkpoint's names to the script's, applied in order
 * @param images how it reads images; null if it reads none
 */
public record Network(
        Script script,
        int vocabulary,
        int hidden,
        int maxPositions,
        Block outer,
        List<Block> layers,
        Head head,
        List<Alias> aliases,
        @Nullable ImageInput images)
        implements ModelDefinition {
    private static final int MOST_LAYERS = 1 << 12;
    private static final String STATIC_DECODING = "decoding.static";
    private static final String STANDARD_LAYERS = "layers.standard";
    private static final String TRAILING_WEIGHTS = "weights.trailing";

    /** Replaces the substring {@code stored} of a weight's name with {@code inScript}. */
    public record Alias(String stored, String inScript) implements Serializable {}

    public Network {
        Check.that(vocabulary >= 1, "vocab-size", vocabulary, "must be >= 1");
        Check.that(hidden >= 1, "hidden-size", hidden, "must be >= 1");
        Check.that(maxPositions >= 1, "max-positions", maxPositions, "must be >= 1");
        Check.that(!layers.isEmpty(), "layers", 0, "must be >= 1");
        layers = List.copyOf(layers);
        aliases = List.copyOf(aliases);
        if (images != null) {
            images.requireFits(layers);
        }
    }

    /** Creates a network that reads no images. */
    public Network(
            Script script,
            int vocabulary,
            int hidden,
            int maxPositions,
            Block outer,
            List<Block> layers,
            Head head,
            List<Alias> aliases) {
        this(script, vocabulary, hidden, maxPositions, outer, layers, head, aliases, null);
    }

    /** Starts a network without weights. */
    public static Builder builder(Script script, int vocabulary, int hidden, int maxPositions) {
        return new Builder(script, vocabulary, hidden, maxPositions);
    }

    /** Returns the same network with another head. */
    public Network with(Head other) {
        return new Network(script, vocabulary, hidden, maxPositions, outer, layers, other, aliases, images);
    }

    /** Returns the same decoder, able to read images. It then has no {@link Builder#standardLayers}. */
    public Network reading(ImageInput input) {
        Block own = outer.without(STANDARD_LAYERS);
        return new Network(script, vocabulary, hidden, maxPositions, own, layers, head, aliases, input);
    }

    /** Returns whether the network has declared {@link Builder#staticDecoding}. */
    public boolean decodesStatically() {
        return outer.settings().containsKey(STATIC_DECODING);
    }

    /** Returns whether the network has declared {@link Builder#standardLayers}. */
    public boolean hasStandardLayers() {
        return outer.settings().containsKey(STANDARD_LAYERS);
    }

    /** Returns the declared weights: the outer ones, each layer's, and then any {@link Builder#trailingWeights}. */
    public List<Weight> weights() {
        return groups().stream().flatMap(List::stream).toList();
    }

    /** Returns the same weights in their {@link Block#groups}. */
    public List<List<Weight>> groups() {
        List<List<Weight>> groups = new ArrayList<>(outer.groups());
        int leading = groups.size()
                - outer.settings().getOrDefault(TRAILING_WEIGHTS, 0.0).intValue();
        groups.addAll(
                leading,
                layers.stream().flatMap(layer -> layer.groups().stream()).toList());
        return List.copyOf(groups);
    }

    /** Converts a weight's name in the checkpoint to its name in the forward pass's script, by applying the aliases. */
    public String nameInScript(String stored) {
        String name = stored;
        for (Alias alias : aliases) {
            name = name.replace(alias.stored(), alias.inScript());
        }
        return name;
    }

    /** Declares a network. */
    public static final class Builder {
        private final Script script;
        private final int vocabulary;
        private final int hidden;
        private final int maxPositions;
        private final Block.Builder outer = new Block.Builder("");
        private final List<Block.Builder> layers = new ArrayList<>();
        private final List<Alias> aliases = new ArrayList<>();

        private Builder(Script script, int vocabulary, int hidden, int maxPositions) {
            this.script = script;
            this.vocabulary = vocabulary;
            this.hidden = hidden;
            this.maxPositions = maxPositions;
        }

        /** Returns the builder for the weights and settings outside the layers, such as the token embeddings. */
        public Block.Builder outer() {
            return outer;
        }

        /** Appends a layer whose weights' names start with a prefix, such as {@code model.layers.0.}. */
        public Block.Builder layer(String prefix) {
            Check.that(layers.size() < MOST_LAYERS, "layers", "too many", "must be <= " + MOST_LAYERS);
            Block.Builder layer = new Block.Builder(prefix);
            layers.add(layer);
            return layer;
        }

        /** Adds an {@link Alias}, so that families that differ only in names can share a script. */
        public Builder alias(String stored, String inScript) {
            aliases.add(new Alias(stored, inScript));
            return this;
        }

        /**
         * Lets GPUs decode with a paged KV cache and CUDA graphs. Each layer with attention must then call
         * {@code attend} once, and a decoding step must neither read a tensor's values on the host nor copy a tensor
         * from there.
         */
        public Builder staticDecoding() {
            outer.setting(STATIC_DECODING, 1);
            return this;
        }

        /**
         * Declares that all layers have the same sizes, and call {@code self_attention} and {@code feed_forward} of
         * sublayers.py once. Otherwise the script may only look up embeddings, normalize by {@code normed} or
         * {@code rms}, add, and multiply by numbers. Training then keeps fewer activations, and on the CPU kernels it
         * can reuse the rollout's. Those also decode without padding.
         */
        public Builder standardLayers() {
            outer.setting(STANDARD_LAYERS, 1);
            return this;
        }

        /** Orders the last {@code count} outer tensors after the layers' weights, rather than before them. */
        public Builder trailingWeights(int count) {
            int declared = outer.build().groups().size();
            Check.that(count >= 1 && count <= declared, "trailing weights", count, "must be declared outer weights");
            outer.setting(TRAILING_WEIGHTS, count);
            return this;
        }

        /**
         * Returns the network, after validating that no two weights have the same name, and that any
         * {@link #standardLayers} have attention and the same sizes.
         */
        public Network build(Head head) {
            List<Block> blocks = layers.stream().map(Block.Builder::build).toList();
            Network network =
                    new Network(script, vocabulary, hidden, maxPositions, outer.build(), blocks, head, aliases);
            Set<String> names = new HashSet<>();
            for (Weight weight : network.weights()) {
                Check.that(
                        names.add(network.nameInScript(weight.name())), "weight", weight.name(), "is declared twice");
            }
            if (network.hasStandardLayers()) {
                requireStandard(blocks);
            }
            return network;
        }

        private static void requireStandard(List<Block> blocks) {
            for (int i = 0; i < blocks.size(); i++) {
                boolean isAlike = shapes(blocks.get(i)).equals(shapes(blocks.get(0)));
                Check.that(
                        blocks.get(i).attention() != null && isAlike,
                        "standard layer",
                        i,
                        "must have attention, and weights of the same shapes as layer 0");
            }
        }

        private static List<List<Integer>> shapes(Block layer) {
            return layer.weights().stream().map(Weight::shape).toList();
        }
    }
}
