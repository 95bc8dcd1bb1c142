package org.waggle.common.architecture;

import com.google.common.primitives.Floats;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.waggle.common.architecture.Weight.Role;
import org.waggle.common.failure.Check;

/**
 * One layer of a {@link Network}, or everything outside its layers.
 *
 * @param weights its tensors
 * @param settings numbers that the script reads by name
 * @param attention null if it has no attention, and so no KV cache
 * @param rotary null if it rotates nothing
 * @param state float32 values of recurrent state per decoded sequence, for the memory estimate
 * @param activations float32 values per token that training keeps besides attention's, for the memory estimate
 * @param joined indices of the weights that form one matrix with the weight before them; see {@link Builder#join}
 */
public record Block(
        List<Weight> weights,
        Map<String, Double> settings,
        @Nullable Attention attention,
        @Nullable Rotary rotary,
        long state,
        long activations,
        List<Integer> joined)
        implements Serializable {
    private static final String KEYS_FROM = "attention.keys_from";

    public Block {
        weights = List.copyOf(weights);
        settings = Map.copyOf(settings);
        joined = List.copyOf(joined);
    }

    /** Returns the weights in their order, in one list for each tensor that the script reads. */
    public List<List<Weight>> groups() {
        int[] bounds = IntStream.rangeClosed(0, weights.size())
                .filter(index -> !joined.contains(index))
                .toArray();
        return IntStream.range(1, bounds.length)
                .mapToObj(end -> weights.subList(bounds[end - 1], bounds[end]))
                .toList();
    }

    /** Whether its attention has sinks; see {@link Builder#sinks}. */
    public boolean hasSinks() {
        return settings.containsKey(Builder.SINKS);
    }

    /** Whether its attention reads the keys and values of an earlier layer; see {@link Builder#keysFrom}. */
    public boolean readsSharedKeys() {
        return settings.containsKey(KEYS_FROM);
    }

    Block without(String setting) {
        Map<String, Double> others = new HashMap<>(settings);
        others.remove(setting);
        return new Block(weights, others, attention, rotary, state, activations, joined);
    }

    Block renamed(UnaryOperator<String> rename) {
        List<Weight> renamed = weights.stream()
                .map(weight -> new Weight(rename.apply(weight.name()), weight.shape(), weight.role()))
                .toList();
        return new Block(renamed, settings, attention, rotary, state, activations, joined);
    }

    /**
     * A rotary position embedding.
     *
     * @param frequencies n inverse frequencies, which rotate the first 2 n values of each head
     * @param factor multiplies the cosines and sines
     */
    public record Rotary(List<Float> frequencies, double factor) implements Serializable {}

    /**
     * Builds a block. Weight and module names are relative to the block's prefix; module names omit {@code .weight}.
     */
    public static final class Builder {
        /** Transformers' activation functions, numbered as in {@code activation} of gates.py. */
        private static final Map<String, Integer> ACTIVATIONS = Map.of(
                "silu", 0, "swish", 0, "gelu", 1, "gelu_new", 2, "gelu_fast", 2, "gelu_pytorch_tanh", 2, "relu", 3);

        private static final String SINKS = "attention.sinks";

        private final String prefix;
        private final List<Weight> weights = new ArrayList<>();
        private final List<Integer> joined = new ArrayList<>();
        private final Map<String, Double> settings = new HashMap<>();
        private @Nullable Attention attention;
        private @Nullable Rotary rotary;
        private long state;
        private double activations;
        private double share = 1;
        private Role linearRole = Role.LINEAR;

        Builder(String prefix) {
            this.prefix = prefix;
        }

        /** Declares an embedding table [entries, width] for the script function {@code lookup}. */
        public Builder embedding(String module, int entries, int width) {
            return add(module + ".weight", Role.EMBEDDING, entries, width);
        }

        /** Declares a matrix [outputs, inputs] for the script function {@code dense}. */
        public Builder linear(String module, int inputs, int outputs) {
            return add(module + ".weight", linearRole, outputs, inputs).activations((long) inputs + outputs);
        }

        /**
         * Makes one matrix of the last {@code count} declarations, so that one product serves them all. They must be
         * {@link #linear} layers of one module, with the same inputs. Their biases, if any, must be declared together
         * and joined too. Checkpoints, adapters and the order of the weights stay the same, but the script can read
         * them only through sublayers.py.
         */
        public Builder join(int count) {
            Check.that(count >= 2 && count <= weights.size(), "join", count, "must be 2 or more declared weights");
            int first = weights.size() - count;
            List<Weight> parts = weights.subList(first, weights.size());
            Check.that(
                    parts.stream().allMatch(part -> canJoin(parts.get(0), part)),
                    "join",
                    parts.stream().map(Weight::name).toList(),
                    "must be linear layers of one module with the same inputs, or their biases");
            IntStream.range(first + 1, weights.size()).forEach(joined::add);
            // Their input is kept once.
            return isBias(parts.get(0))
                    ? this
                    : activations(-(count - 1L) * parts.get(0).shape().get(1));
        }

        private static boolean canJoin(Weight first, Weight other) {
            boolean areMatrices = first.role() == Role.LINEAR
                    && other.role() == Role.LINEAR
                    && other.shape().get(1).equals(first.shape().get(1));
            return (areMatrices || (isBias(first) && isBias(other)))
                    && other.parent().equals(first.parent());
        }

        private static boolean isBias(Weight weight) {
            return weight.name().endsWith(".bias") && weight.shape().size() == 1;
        }

        /** Declares a matrix [inputs, outputs] for the script function {@code dense_transposed}. */
        public Builder transposedLinear(String module, int inputs, int outputs) {
            return add(module + ".weight", Role.TRANSPOSED_LINEAR, inputs, outputs)
                    .activations((long) inputs + outputs);
        }

        /**
         * Declares a {@link #transposedLinear} layer with a bias, {@code MODULE.INDEX.NAME}, for each expert. Files
         * stack them as {@code MODULE.NAME} [experts, inputs, outputs] and {@code MODULE.NAME_bias} [experts, outputs].
         *
         * @param module ends with {@code .experts}
         * @param name {@code gate_up_proj} or {@code down_proj}
         */
        public Builder transposedExperts(String module, int experts, String name, int inputs, int outputs) {
            // The parts of a stack are adjacent, so that the weights can be written in their order.
            for (int i = 0; i < experts; i++) {
                add(module + "." + i + "." + name + ".weight", Role.STACKED_TRANSPOSED_LINEAR, inputs, outputs);
            }
            for (int i = 0; i < experts; i++) {
                tensor(module + "." + i + "." + name + ".bias", outputs);
            }
            return activations(experts * ((long) inputs + outputs));
        }

        /** Declares a bias for the matrix that was declared last. */
        public Builder bias() {
            Check.that(!weights.isEmpty(), "bias", prefix, "must follow a matrix");
            Weight matrix = weights.get(weights.size() - 1);
            int outputs = matrix.shape().get(matrix.role() == Role.TRANSPOSED_LINEAR ? 1 : 0);
            weights.add(new Weight(matrix.module() + ".bias", List.of(outputs), Role.OTHER));
            return this;
        }

        /** Declares an RMSNorm weight for the script function {@code rms}. */
        public Builder rmsNorm(String module, int width) {
            return tensor(module + ".weight", width).activations(2L * width);
        }

        /** Declares a LayerNorm weight and bias for the script function {@code layer_norm}. */
        public Builder layerNorm(String module, int width) {
            return tensor(module + ".weight", width).bias().activations(width);
        }

        /** Declares a tensor of any rank, which the script reads with {@code param}. LoRA leaves it frozen. */
        public Builder tensor(String name, int... extents) {
            return add(name, Role.OTHER, extents);
        }

        /** Declares a stored tensor that is never trained. The script reads it from {@code net.weights}. */
        public Builder buffer(String name, int... extents) {
            return add(name, Role.BUFFER, extents);
        }

        /** As {@link #buffer}, for a vector of which only the differences count; see {@link Role#ROUTING_BIAS}. */
        public Builder routingBias(String name, int experts) {
            return add(name, Role.ROUTING_BIAS, experts);
        }

        /** Sets the layer's attention, which the script functions {@code heads} and {@code attend} use. */
        public Builder attention(Attention ofLayer) {
            attention = ofLayer;
            return this;
        }

        /**
         * Names the earlier layer whose keys and values the script function {@code attend_shared} reads. This layer
         * then has no KV cache.
         */
        public Builder keysFrom(int layer) {
            return setting(KEYS_FROM, layer);
        }

        /** Sets the rotary embedding that the script function {@code rope} applies; see {@link Rotary}. */
        public Builder rotary(float[] frequencies, double factor) {
            rotary = new Rotary(List.copyOf(Floats.asList(frequencies)), factor);
            return this;
        }

        /**
         * Declares a learned score for each query head, [heads], that takes a share of the attention's weight and has
         * no value. The script passes its full name to {@code attend}.
         */
        public Builder sinks(String name) {
            Check.that(attention != null, "sinks", prefix + name, "must follow the layer's attention");
            return tensor(name, Objects.requireNonNull(attention).heads()).setting(SINKS, 1);
        }

        /**
         * Sets a number that the script reads with {@code setting}, or with {@code layer_setting} if this block is a
         * layer. The normalization functions read the key {@code eps}.
         */
        public Builder setting(String key, double value) {
            Check.that(Double.isFinite(value), key, value, "must be finite");
            Check.that(!key.equals("eps") || value > 0, "norm-epsilon", value, "must be > 0");
            settings.put(key, value);
            return this;
        }

        /**
         * Reads from a configuration key which activation the script function {@code activate} applies. Call this on
         * the outer block, not on a layer. Without this call, the activation is SiLU.
         */
        public Builder activation(ConfigNode config, String key, String otherwise) {
            String name = config.oneOf(key, otherwise, new TreeSet<>(ACTIVATIONS.keySet()).toArray(String[]::new));
            return setting("activation", Objects.requireNonNull(ACTIVATIONS.get(name), name));
        }

        /** Adds float32 values of recurrent state per decoded sequence to the memory estimate. */
        public Builder state(long values) {
            state += values;
            return this;
        }

        /**
         * Adds activations, in float32 values per token, to the memory estimate. Those of linear layers, norms and
         * attention are already counted.
         */
        public Builder activations(long values) {
            activations += share * values;
            return this;
        }

        /**
         * Sets the fraction of tokens, in (0, 1], that are routed to each module declared after this call, as in a
         * mixture of experts. It scales the estimate of activation memory.
         */
        public Builder routed(double shareOfTokens) {
            share = shareOfTokens;
            return this;
        }

        /** Gives the role {@link Role#STACKED_LINEAR} to each {@link #linear} layer declared after this call. */
        public Builder stacked() {
            linearRole = Role.STACKED_LINEAR;
            return this;
        }

        Block build() {
            Block block = new Block(weights, settings, attention, rotary, state, Math.round(activations), joined);
            List<List<Weight>> groups = block.groups();
            groups.stream().filter(group -> group.size() > 1).forEach(group -> requireJoinedAlike(group, groups));
            return block;
        }

        /** A product takes one matrix and one bias, so neither may be joined in another way than the other. */
        private static void requireJoinedAlike(List<Weight> joined, List<List<Weight>> groups) {
            List<String> modules = joined.stream().map(Weight::module).toList();
            boolean areAlike = groups.stream()
                    .map(group -> group.stream().map(Weight::module).toList())
                    .allMatch(others -> others.equals(modules) || Collections.disjoint(others, modules));
            Check.that(areAlike, "join", modules, "must have no biases, or biases that are joined in the same way");
        }

        private Builder add(String name, Role role, int... extents) {
            weights.add(new Weight(prefix + name, IntStream.of(extents).boxed().toList(), role));
            return this;
        }
    }
}
