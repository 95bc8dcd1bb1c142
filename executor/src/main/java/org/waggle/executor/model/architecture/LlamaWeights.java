package org.waggle.executor.model.architecture;

import java.util.List;
import java.util.function.Consumer;
import org.waggle.common.architecture.Attention;
import org.waggle.common.architecture.Block;
import org.waggle.common.architecture.Head;
import org.waggle.common.architecture.Network;
import org.waggle.executor.model.architecture.LlamaVariant.Multipliers;
import org.waggle.executor.model.architecture.LlamaVariant.Names;
import org.waggle.executor.model.architecture.LlamaVariant.QueryScaling;

/**
 * Declares the network of a Llama-like decoder for llama.py. Stored optimizer states fix the order of its weights,
 * which differs between a language model and the text model of a multimodal family.
 */
record LlamaWeights(LlamaConfig config) {
    private static final String GRANITE4_INPUT = "shared_mlp.input_linear";
    private static final String GRANITE4_OUTPUT = "shared_mlp.output_linear";

    private record Linear(String module, int inputs, int outputs) {}

    /** Linear layers that read the same input, and the optional parameter that gives them biases. */
    private record Projections(OptionalParameter bias, List<Linear> parts) {}

    /** Returns the language model. A layer's optional parameters follow its others, and the final norm all layers. */
    Network network() {
        return build(start(this::layer).trailingWeights(1).standardLayers());
    }

    /** Returns the text model of a multimodal family, in which each bias follows its matrix. */
    Network textModel() {
        return build(start(this::textModelLayer));
    }

    private Network.Builder start(Consumer<Block.Builder> weights) {
        LlamaVariant variant = config.variant();
        Multipliers multipliers = variant.multipliers();
        Network.Builder network = DecoderModules.network(
                DecoderModules.script("llama.py"), config.vocabulary(), config.hidden(), config.maxPositions());
        network.outer()
                .setting("eps", config.normEpsilon())
                .setting("embedding_scale", multipliers.embedding())
                .setting("residual_scale", multipliers.residual());
        QueryScaling scaling = variant.queryScaling();
        if (scaling.beta() != 0) {
            network.outer().setting("queries.beta", scaling.beta()).setting("queries.positions", scaling.positions());
        }
        alias(network);
        float[] frequencies = config.rotary().inverseFrequencies(config.headSize());
        for (int i = 0; i < config.layers(); i++) {
            Block.Builder layer = network.layer("model.layers." + i + ".")
                    .attention(attention().withWindow(variant.windows().get(i)))
                    .activations(config.intermediate());
            if (!variant.layersWithoutRope().contains(i)) {
                layer.rotary(frequencies, config.rotary().attentionFactor());
            }
            weights.accept(layer);
        }
        return network;
    }

    private void alias(Network.Builder network) {
        if (config.variant().names() == Names.PHI3) {
            network.alias("qkv_proj", "q_proj+k_proj+v_proj").alias("gate_up_proj", "gate_proj+up_proj");
        } else if (config.variant().names() == Names.GRANITE4) {
            network.alias(GRANITE4_INPUT, "mlp.gate_proj+up_proj").alias(GRANITE4_OUTPUT, "mlp.down_proj");
        }
    }

    private Network build(Network.Builder network) {
        String head = config.tiedEmbeddings() ? DecoderModules.EMBEDDINGS : "lm_head";
        return network.build(
                new Head.LanguageModel(head, config.variant().multipliers().logits(), 0));
    }

    private void layer(Block.Builder layer) {
        layer.rmsNorm("input_layernorm", config.hidden());
        List.of(queriesKeysValues(), output()).forEach(projections -> matrix(layer, projections));
        layer.rmsNorm("post_attention_layernorm", config.hidden());
        List.of(gateAndUp(), down()).forEach(projections -> matrix(layer, projections));
        for (Projections projections : List.of(queriesKeysValues(), output(), gateAndUp(), down())) {
            if (hasBiases(projections)) {
                projections.parts().forEach(part -> layer.tensor(part.module() + ".bias", part.outputs()));
                join(layer, projections);
            }
        }
        headNorms(layer);
    }

    private void textModelLayer(Block.Builder layer) {
        layer.rmsNorm("input_layernorm", config.hidden());
        List.of(queriesKeysValues(), output()).forEach(projections -> withBiases(layer, projections));
        headNorms(layer);
        layer.rmsNorm("post_attention_layernorm", config.hidden());
        List.of(gateAndUp(), down()).forEach(projections -> withBiases(layer, projections));
    }

    private void withBiases(Block.Builder layer, Projections projections) {
        if (hasBiases(projections)) {
            projections
                    .parts()
                    .forEach(part -> layer.linear(part.module(), part.inputs(), part.outputs())
                            .bias());
        } else {
            matrix(layer, projections);
        }
    }

    private static void matrix(Block.Builder layer, Projections projections) {
        projections.parts().forEach(part -> layer.linear(part.module(), part.inputs(), part.outputs()));
        join(layer, projections);
    }

    private static void join(Block.Builder layer, Projections projections) {
        if (projections.parts().size() > 1) {
            layer.join(projections.parts().size());
        }
    }

    private void headNorms(Block.Builder layer) {
        if (config.optional().contains(OptionalParameter.HEAD_NORMS)) {
            layer.rmsNorm("self_attn.q_norm", config.headSize())
                    .rmsNorm("self_attn.k_norm", config.headSize())
                    .activations(2L * (attention().queryWidth() + attention().keyWidth()));
        }
    }

    private boolean hasBiases(Projections projections) {
        return config.optional().contains(projections.bias());
    }

    private Attention attention() {
        return new Attention(config.heads(), config.keyValueHeads(), config.headSize())
                .withScale(config.variant().multipliers().attention());
    }

    private Projections queriesKeysValues() {
        int hidden = config.hidden();
        int queries = attention().queryWidth();
        int keys = attention().keyWidth();
        return new Projections(
                OptionalParameter.QUERY_KEY_VALUE_BIAS,
                config.variant().names() == Names.PHI3
                        ? List.of(new Linear("self_attn.qkv_proj", hidden, queries + 2 * keys))
                        : List.of(
                                new Linear("self_attn.q_proj", hidden, queries),
                                new Linear("self_attn.k_proj", hidden, keys),
                                new Linear("self_attn.v_proj", hidden, keys)));
    }

    private Projections output() {
        Linear output = new Linear("self_attn.o_proj", attention().queryWidth(), config.hidden());
        return new Projections(OptionalParameter.OUTPUT_BIAS, List.of(output));
    }

    private Projections gateAndUp() {
        int hidden = config.hidden();
        int width = config.intermediate();
        List<Linear> parts = switch (config.variant().names()) {
            case LLAMA -> List.of(new Linear("mlp.gate_proj", hidden, width), new Linear("mlp.up_proj", hidden, width));
            case PHI3 -> List.of(new Linear("mlp.gate_up_proj", hidden, 2 * width));
            case GRANITE4 -> List.of(new Linear(GRANITE4_INPUT, hidden, 2 * width));
        };
        return new Projections(OptionalParameter.GATE_UP_BIAS, parts);
    }

    private Projections down() {
        String module = config.variant().names() == Names.GRANITE4 ? GRANITE4_OUTPUT : "mlp.down_proj";
        Linear down = new Linear(module, config.intermediate(), config.hidden());
        return new Projections(OptionalParameter.DOWN_BIAS, List.of(down));
    }
}
