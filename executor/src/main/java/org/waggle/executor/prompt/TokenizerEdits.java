package org.waggle.executor.prompt;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.ModelRecipe;
import org.waggle.executor.text.tokenizer.DeclaredTokens;
import org.waggle.executor.text.tokenizer.Tokenizer;
import org.waggle.executor.text.tokenizer.UntrustedJson;

/**
 * Replaces a model's special tokens or chat template in its files, as TRL's trainers do. Checkpoints inherit the files.
 */
public final class TokenizerEdits {
    private static final String ID = "eos_token_id";

    private TokenizerEdits() {}

    /**
     * Returns the model's files with {@code token} as the EOS token. Generation also still stops at the previous EOS
     * tokens.
     *
     * @throws RunException if the vocabulary lacks the token
     */
    public static Map<String, String> withEos(Map<String, String> files, String token, Tokenizer tokenizer) {
        int id = id("eos-token", token, tokenizer);
        Map<String, String> all = withToken(files, "eos_token", token, id);
        edit(
                all,
                Tokenizer.GENERATION_FILE,
                generation -> IntStream.concat(IntStream.of(id), IntStream.of(tokenizer.ends()))
                        .distinct()
                        .forEach(generation.putArray(ID)::add));
        return all;
    }

    /**
     * Returns the files with the tokens and the template that a recipe sets.
     *
     * @throws RunException if the vocabulary lacks a token
     */
    public static Map<String, String> applied(
            Map<String, String> files, ModelRecipe.Pretrained recipe, Tokenizer tokenizer) {
        Map<String, String> all = applied(files, recipe.eosToken(), recipe.chatTemplate(), tokenizer);
        String pad = recipe.padToken();
        return pad.isEmpty() ? all : withToken(all, "pad_token", pad, id("pad-token", pad, tokenizer));
    }

    /**
     * Returns the files with another EOS token and chat template; an empty one is not replaced.
     *
     * @throws RunException if the vocabulary lacks the token
     */
    public static Map<String, String> applied(
            Map<String, String> files, String eosToken, String chatTemplate, Tokenizer tokenizer) {
        Map<String, String> all = eosToken.isEmpty() ? new TreeMap<>(files) : withEos(files, eosToken, tokenizer);
        if (!chatTemplate.isEmpty()) {
            all.keySet().removeIf(name -> name.startsWith(ChatTemplate.ADDITIONAL_FOLDER));
            all.remove(ChatTemplate.PROCESSOR_FILE);
            all.put(ChatTemplate.FILE, chatTemplate);
            edit(all, Tokenizer.CONFIG_FILE, config -> config.remove("chat_template"));
        }
        return all;
    }

    private static int id(String key, String token, Tokenizer tokenizer) {
        int[] ids = tokenizer.encode(token);
        // A SentencePiece tokenizer may put a space before it.
        if (ids.length == 0
                || !tokenizer.decodeVerbatim(new int[] {ids[ids.length - 1]}).equals(token)) {
            throw RunException.input(
                    "Invalid %s: %s (must be one token of the model's vocabulary, such as <|im_end|>)", key, token);
        }
        return ids[ids.length - 1];
    }

    private static Map<String, String> withToken(Map<String, String> files, String name, String token, int id) {
        Map<String, String> all = new TreeMap<>(files);
        edit(all, Tokenizer.CONFIG_FILE, config -> config.put(name, token));
        if (files.containsKey(DeclaredTokens.MAP_FILE)) {
            edit(all, DeclaredTokens.MAP_FILE, map -> map.put(name, token));
        }
        edit(all, Tokenizer.MODEL_FILE, config -> {
            if (config.path("text_config") instanceof ObjectNode text) {
                text.put(name + "_id", id);
            }
            config.put(name + "_id", id);
        });
        return all;
    }

    private static void edit(Map<String, String> files, String name, Consumer<ObjectNode> change) {
        ObjectNode json = UntrustedJson.object(files, name);
        change.accept(json);
        files.put(name, json.toPrettyString() + "\n");
    }
}
