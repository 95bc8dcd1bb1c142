package org.waggle.executor.architecture;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import org.waggle.common.architecture.Architecture;
import org.waggle.common.architecture.Attention;
import org.waggle.common.architecture.Block;
import org.waggle.common.architecture.ConfigNode;
import org.waggle.common.architecture.Head;
import org.waggle.common.architecture.Network;
import org.waggle.common.storage.Json;
import org.waggle.executor.engine.tuned.DecoderShape;
import org.waggle.executor.engine.tuned.OptionalParameter;

/**
 * Llama, Qwen2 or Qwen3 on the general path, as the text model of a multimodal family: the tuned path reads no images.
 *
 * @param modelType the {@code model_type} of {@code text_config}
 * @param family reads the settings
 * @param defaults values for absent keys, from the config class in transformers, which leaves them out of a nested
 *     configuration
 */
record LlamaNetwork(String modelType, LlamaFamily family, Map<String, Object> defaults) implements Architecture {

    @Override
    public List<String> classes() {
        return family.classes();
    }

    @Override
    public Network read(ConfigNode stored) {
        ObjectNode merged = (ObjectNode) Json.tree(defaults);
        ConfigNode config = new ConfigNode(merged.setAll((ObjectNode) stored.node()), stored.where());
        DecoderShape shape = family.read(config);
        DecoderModules modules = new DecoderModules(config, shape.hidden());
        Network.Builder network = modules.network("llama.py", shape.vocabulary(), shape.maxPositions());
        network.outer().setting("eps", shape.normEpsilon());
        for (int i = 0; i < shape.layers(); i++) {
            Attention attention = new Attention(shape.heads(), shape.keyValueHeads(), shape.headSize())
                    .withWindow(shape.variant().windows().get(i));
            new Layer(network.layer("model.layers." + i + "."), shape).declare(attention);
        }
        return network.build(new Head.LanguageModel(modules.head(false)));
    }

    private record Layer(Block.Builder block, DecoderShape shape) {
        void declare(Attention attention) {
            int hidden = shape.hidden();
            block.attention(attention)
                    .rotary(
                            shape.rotary().inverseFrequencies(shape.headSize()),
                            shape.rotary().attentionFactor())
                    .rmsNorm("input_layernorm", hidden);
            linear("self_attn.q_proj", hidden, attention.queryWidth(), OptionalParameter.QUERY_KEY_VALUE_BIAS);
            linear("self_attn.k_proj", hidden, attention.keyWidth(), OptionalParameter.QUERY_KEY_VALUE_BIAS);
            linear("self_attn.v_proj", hidden, attention.keyWidth(), OptionalParameter.QUERY_KEY_VALUE_BIAS);
            joinUnless(OptionalParameter.QUERY_KEY_VALUE_BIAS, 3);
            linear("self_attn.o_proj", attention.queryWidth(), hidden, OptionalParameter.OUTPUT_BIAS);
            if (shape.optional().contains(OptionalParameter.QUERY_NORM)) {
                block.rmsNorm("self_attn.q_norm", attention.headSize())
                        .rmsNorm("self_attn.k_norm", attention.headSize())
                        .activations(2L * (attention.queryWidth() + attention.keyWidth()));
            }
            block.rmsNorm("post_attention_layernorm", hidden).activations(shape.intermediate());
            linear("mlp.gate_proj", hidden, shape.intermediate(), OptionalParameter.GATE_UP_BIAS);
            linear("mlp.up_proj", hidden, shape.intermediate(), OptionalParameter.GATE_UP_BIAS);
            joinUnless(OptionalParameter.GATE_UP_BIAS, 2);
            linear("mlp.down_proj", shape.intermediate(), hidden, OptionalParameter.DOWN_BIAS);
        }

        /** Stored optimizer states have each bias between the matrices. */
        private void joinUnless(OptionalParameter bias, int matrices) {
            if (!shape.optional().contains(bias)) {
                block.join(matrices);
            }
        }

        private void linear(String module, int inputs, int outputs, OptionalParameter bias) {
            block.linear(module, inputs, outputs);
            if (shape.optional().contains(bias)) {
                block.bias();
            }
        }
    }
}
