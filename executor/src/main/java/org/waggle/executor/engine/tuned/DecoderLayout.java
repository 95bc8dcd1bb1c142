package org.waggle.executor.engine.tuned;

import java.util.Arrays;
import java.util.List;
import org.waggle.common.architecture.Weight;
import org.waggle.common.architecture.Weight.Role;
import org.waggle.executor.engine.ParameterLayout;

/**
 * The parameter order of a Llama-like decoder. A layer's query, key and value weights are adjacent, as are its gate and
 * up weights and their biases, so that each group needs one matrix multiplication.
 */
public final class DecoderLayout {
    /** Number of tensors per layer in the script's weight list, not counting optional parameters. */
    private static final int ALWAYS = 6;

    private final DecoderShape shape;
    private final List<OptionalParameter> optional;
    private final ParameterLayout.Builder builder = new ParameterLayout.Builder();

    public DecoderLayout(DecoderShape shape) {
        this.shape = shape;
        this.optional = shape.optional().stream().sorted().toList();
        builder.add(ParameterLayout.EMBEDDINGS, Role.EMBEDDING, shape.vocabulary(), shape.hidden());
        for (int layer = 0; layer < shape.layers(); layer++) {
            layer("model.layers." + layer + ".");
        }
        builder.add("model.norm.weight", Role.OTHER, shape.hidden());
        if (shape.hasLmHead() && !shape.tiedEmbeddings()) {
            builder.add(ParameterLayout.HEAD, Role.LM_HEAD, shape.vocabulary(), shape.hidden());
        }
        if (shape.values() > 0) {
            builder.add(ParameterLayout.VALUES, Role.CLASSIFIER, shape.values(), shape.hidden());
        }
        if (shape.valueBias()) {
            builder.add(ParameterLayout.VALUE_BIAS, Role.CLASSIFIER, shape.values());
        }
    }

    ParameterLayout parameters() {
        return builder.build();
    }

    /** Returns the number of tensors per layer in the script's weight list. */
    public int layerStride() {
        return ALWAYS + optional.size();
    }

    /** Index of an optional parameter among the tensors of a layer; 0 if the model lacks it. */
    public int indexInLayer(OptionalParameter parameter) {
        return optional.contains(parameter) ? ALWAYS + optional.indexOf(parameter) : 0;
    }

    private void layer(String prefix) {
        int hidden = shape.hidden();
        String attention = prefix + "self_attn.";
        String feed = prefix + "mlp.";
        vector(new Rows(prefix + "input_layernorm.weight", hidden));
        matrix(hidden, queriesKeysValues(attention, ".weight"));
        matrix(shape.heads() * shape.headSize(), new Rows(attention + "o_proj.weight", hidden));
        vector(new Rows(prefix + "post_attention_layernorm.weight", hidden));
        matrix(hidden, gateUp(feed, ".weight"));
        matrix(shape.intermediate(), new Rows(feed + "down_proj.weight", hidden));
        optional.forEach(parameter -> vector(optional(parameter, attention, feed)));
    }

    private Rows[] optional(OptionalParameter parameter, String attention, String feed) {
        return switch (parameter) {
            case QUERY_KEY_VALUE_BIAS -> queriesKeysValues(attention, ".bias");
            case OUTPUT_BIAS -> new Rows[] {new Rows(attention + "o_proj.bias", shape.hidden())};
            case GATE_UP_BIAS -> gateUp(feed, ".bias");
            case DOWN_BIAS -> new Rows[] {new Rows(feed + "down_proj.bias", shape.hidden())};
            case QUERY_NORM -> new Rows[] {new Rows(attention + "q_norm.weight", shape.headSize())};
            case KEY_NORM -> new Rows[] {new Rows(attention + "k_norm.weight", shape.headSize())};
        };
    }

    private Rows[] queriesKeysValues(String attention, String kind) {
        int queries = shape.heads() * shape.headSize();
        int keys = shape.keyValueHeads() * shape.headSize();
        if (shape.variant().fusedProjections()) {
            return new Rows[] {new Rows(attention + "qkv_proj" + kind, queries + 2 * keys)};
        }
        return new Rows[] {
            new Rows(attention + "q_proj" + kind, queries),
            new Rows(attention + "k_proj" + kind, keys),
            new Rows(attention + "v_proj" + kind, keys)
        };
    }

    private Rows[] gateUp(String feed, String kind) {
        if (shape.variant().fusedProjections()) {
            return new Rows[] {new Rows(feed + "gate_up_proj" + kind, 2 * shape.intermediate())};
        }
        return new Rows[] {
            new Rows(feed + "gate_proj" + kind, shape.intermediate()),
            new Rows(feed + "up_proj" + kind, shape.intermediate())
        };
    }

    private record Rows(String name, int count) {}

    private void matrix(int columns, Rows... parts) {
        builder.fused(Arrays.stream(parts)
                .map(part -> new Weight(part.name(), List.of(part.count(), columns), Role.LINEAR))
                .toArray(Weight[]::new));
    }

    private void vector(Rows... parts) {
        builder.fused(Arrays.stream(parts)
                .map(part -> new Weight(part.name(), List.of(part.count()), Role.OTHER))
                .toArray(Weight[]::new));
    }
}
