package org.waggle.flow.network;

import java.util.List;
import java.util.stream.IntStream;
import org.waggle.common.architecture.ConfigNode;
import org.waggle.common.architecture.Weight.Role;
import org.waggle.common.failure.RunException;
import org.waggle.executor.engine.loaded.ModuleDefinition;
import org.waggle.executor.engine.loaded.TensorRows;
import org.waggle.executor.text.tokenizer.Tokenizer;
import org.waggle.vision.tower.ClipLayers;
import org.waggle.vision.tower.Declaration;

/**
 * CLIP's text encoder; clip_text.py describes its output.
 *
 * @param width of its hidden states
 * @param projection size of its projected embedding; 0 without a projection
 * @param positions maximum number of tokens
 */
public record ClipText(ModuleDefinition module, int width, int projection, int positions) {
    /** Reads the configuration of a text model. */
    public static ClipText of(ConfigNode config, int projection) {
        config.requireUnset("use_attention_mask");
        int width = config.size("hidden_size", 512);
        int positions = config.size("max_position_embeddings", 77);
        Declaration declared = ClipLayers.of(config, "text_model", width, 8)
                .weight(
                        "text_model.embeddings.token_embedding.weight",
                        Role.EMBEDDING,
                        config.size("vocab_size", 49_408),
                        width)
                .weight("text_model.embeddings.position_embedding.weight", Role.EMBEDDING, positions, width)
                .norm("text_model.final_layer_norm", width);
        if (projection > 0) {
            declared.matrix("text_projection", width, projection);
        }
        return new ClipText(
                ImageBlocks.module(declared, "clip_text.py", ClipLayers.SCRIPT), width, projection, positions);
    }

    /** Returns the script's inputs for a tokenized text, padded to a length. */
    public static List<TensorRows> inputs(int[] tokens, Tokenizer tokenizer, int length) {
        requireFits(tokens, length);
        float[] ids = new float[length];
        for (int i = 0; i < length; i++) {
            ids[i] = i < tokens.length ? tokens[i] : tokenizer.padding();
        }
        int end = IntStream.of(tokens).boxed().toList().indexOf(tokenizer.endOfSequence());
        return List.of(new TensorRows(new float[][] {ids}, length), new TensorRows(new float[][] {{end}}));
    }

    /** Refuses a text that diffusers would truncate. */
    public static void requireFits(int[] tokens, int length) {
        if (tokens.length > length) {
            throw RunException.input(
                    "Invalid prompt: %d tokens (must be at most %d, the text encoder's limit)", tokens.length, length);
        }
    }
}
