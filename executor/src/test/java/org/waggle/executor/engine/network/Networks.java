package org.waggle.executor.engine.network;

import java.util.List;
import org.waggle.common.architecture.Attention;
import org.waggle.common.architecture.Block;
import org.waggle.common.architecture.Head;
import org.waggle.common.architecture.Network;
import org.waggle.common.architecture.Script;
import org.waggle.common.data.Seed;
import org.waggle.executor.engine.ParameterLayout;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.engine.config.ModelConfig;
import org.waggle.executor.model.architecture.LlamaConfig;

/** Models for tests. */
public final class Networks {
    public static final Script LLAMA = Script.of(Networks.class, "/torchscript/architectures/llama.py");
    public static final Script LLAMA_FROM_BLOCKS = Script.of(Networks.class, "/architectures/llama_from_blocks.py");

    private Networks() {}

    /** A small GPT-2; the keys override or extend its configuration, each followed by a comma. */
    public static TextShape gpt2(String keys) {
        String sizes = "{'vocab_size': 37, 'n_embd': 32, 'n_head': 4, 'n_layer': 2, 'n_positions': 48, ";
        return ModelConfig.read((sizes + keys + "'model_type': 'gpt2'}").replace('\'', '"'), "config.json");
    }

    /** A small Qwen3.5 with attention between two Gated DeltaNet layers; keys as for {@link #gpt2}. */
    public static TextShape qwen35(String keys) {
        String sizes = """
                {'vocab_size': 37, 'hidden_size': 32, 'intermediate_size': 64, 'num_hidden_layers': 3,
                 'full_attention_interval': 2, 'num_attention_heads': 2, 'num_key_value_heads': 1, 'head_dim': 16,
                 'linear_num_key_heads': 2, 'linear_key_head_dim': 16, 'linear_num_value_heads': 4, 'linear_value_head_dim': 8,
                """;
        return ModelConfig.read((sizes + keys + "'model_type': 'qwen3_5_text'}").replace('\'', '"'), "config.json");
    }

    /**
     * A Llama for another script, which declares no standard layers. {@link #LLAMA} joins matrices that have no bias.
     */
    public static NetworkShape llama(LlamaConfig config, Script script) {
        Network.Builder network = Network.builder(script, config.vocabulary(), config.hidden(), config.maxPositions());
        network.outer()
                .embedding("model.embed_tokens", config.vocabulary(), config.hidden())
                .rmsNorm("model.norm", config.hidden())
                .setting("eps", config.normEpsilon())
                .setting("embedding_scale", 1)
                .setting("residual_scale", 1);
        ParameterLayout layout = config.shape().layout();
        boolean joins = script.equals(LLAMA)
                && layout.parameters().stream()
                        .noneMatch(parameter -> parameter.name().endsWith(".bias"));
        for (int i = 0; i < config.layers(); i++) {
            String prefix = "model.layers." + i + ".";
            Block.Builder layer = network.layer("")
                    .attention(new Attention(config.heads(), config.keyValueHeads(), config.headSize()))
                    .rotary(config.rotary().inverseFrequencies(config.headSize()), 1);
            layout.groups().stream()
                    .filter(group -> group.get(0).name().startsWith(prefix))
                    .forEach(group -> {
                        group.forEach(parameter -> declare(layer, parameter));
                        if (joins && group.size() > 1) {
                            layer.join(group.size());
                        }
                    });
        }
        return NetworkShape.of(
                network.build(new Head.LanguageModel(config.tiedEmbeddings() ? "model.embed_tokens" : "lm_head")));
    }

    /** Random values that depend on the parameters' names, not on their order. Multipliers are near 1. */
    public static float[] values(List<Parameter> parameters) {
        float[] values =
                new float[(int) parameters.stream().mapToLong(Parameter::size).sum()];
        for (Parameter parameter : parameters) {
            Seed seed = new Seed(7).at(parameter.name());
            int mean = mean(parameter);
            for (int i = 0; i < parameter.size(); i++) {
                values[(int) parameter.offset() + i] =
                        (float) (mean + 0.15 * seed.at(i).normal());
            }
        }
        return values;
    }

    private static int mean(Parameter parameter) {
        // A slow decay, so that a recurrent state still matters a chunk later.
        if (parameter.name().endsWith("A_log")) {
            return -4;
        }
        return !parameter.isMatrix() && parameter.name().matches(".*[._](weight|scale|scalar)") ? 1 : 0;
    }

    private static void declare(Block.Builder layer, Parameter parameter) {
        if (parameter.isLinear()) {
            layer.linear(parameter.module(), (int) parameter.columns(), parameter.rows());
        } else if (parameter.module().endsWith("norm")) {
            layer.rmsNorm(parameter.module(), parameter.rows());
        } else {
            layer.tensor(parameter.name(), parameter.rows());
        }
    }
}
