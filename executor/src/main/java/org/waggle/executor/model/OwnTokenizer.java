package org.waggle.executor.model;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.apache.hadoop.fs.Path;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.executor.engine.ModelShape;
import org.waggle.executor.model.peft.AdapterConfig;
import org.waggle.executor.model.policy.TokenizerCache;
import org.waggle.executor.model.storage.BaseFingerprint;
import org.waggle.executor.model.storage.MultimodalNames;
import org.waggle.executor.prompt.ChatTemplate;
import org.waggle.executor.prompt.TokenizerEdits;
import org.waggle.executor.prompt.image.ImageProcessor;
import org.waggle.executor.text.tokenizer.Tokenizer;
import org.waggle.executor.text.tokenizer.UntrustedJson;

/**
 * Resolves an adapter's tokenizer. The files in the adapter's folder take precedence, because it was trained with them
 * and transformers loads them too. Missing parts come from the base model.
 *
 * @param folder the adapter's folder, for messages
 * @param own the adapter's configuration and tokenizer files, by name
 * @param base the base model's files, by name
 */
record OwnTokenizer(Path folder, Map<String, String> own, Map<String, String> base) {
    private static final Set<String> OF_THE_WEIGHTS = Set.of(
            ModelFolder.CONFIG,
            ModelFolder.GENERATION,
            AdapterConfig.FILE,
            BaseFingerprint.FILE,
            ImageProcessor.SKIPPED_TENSOR);
    private static final String TEMPLATE = "chat_template";
    private static final String END = "eos_token";
    private static final String TEMPLATES = ".jinja";

    static boolean isComplete(Map<String, String> files) {
        return files.containsKey(Tokenizer.RULES_FILE) && files.containsKey(Tokenizer.CONFIG_FILE);
    }

    /** Returns the format with which to open a model whose chat template is yet to be replaced, and may be missing. */
    static PromptRecipe withoutTemplate(PromptRecipe prompts) {
        return prompts instanceof PromptRecipe.Chat ? new PromptRecipe.Plain() : prompts;
    }

    /** Returns a model's files with the tokenizer files replaced. */
    static Map<String, String> replaced(Map<String, String> files, Map<String, String> tokenizer) {
        Map<String, String> all = new TreeMap<>(tokenizer);
        all.keySet().removeAll(OF_THE_WEIGHTS);
        OF_THE_WEIGHTS.stream().filter(files::containsKey).forEach(name -> all.put(name, files.get(name)));
        // Added tokens don't change the SentencePiece model, and many adapters are saved without it.
        all.computeIfAbsent(ModelFolder.SENTENCEPIECE, files::get);
        MultimodalNames.PROCESSOR_FILES.forEach(name -> all.computeIfAbsent(name, files::get));
        return all;
    }

    /** Returns the adapted model's configuration and tokenizer files. */
    Map<String, String> files() {
        Map<String, String> files = isComplete(own) ? replaced(base, own) : new TreeMap<>(base);
        boolean hasTemplate = !template(own).isNull();
        if (hasTemplate != isComplete(own)) {
            putTemplate(files, hasTemplate ? own : base);
        }
        String eos = special(own, END);
        if (!isComplete(own) || eos.equals(special(base, END)) || !tokens(own).containsKey(eos)) {
            return files;
        }
        // transformers stops at the ids in the base's configuration, which a merged model would inherit.
        return TokenizerEdits.withEos(
                files,
                eos,
                TokenizerCache.prompts(files, new PromptRecipe.Plain()).tokenizer());
    }

    /**
     * Returns this tokenizer if the base model has embeddings for all its tokens. Falls back to the base's tokenizer if
     * only the padding token lacks one: that token is often added but never fed to the model.
     *
     * @param shape the base model's
     * @throws RunException if any other token has no embedding
     */
    OwnTokenizer within(ModelShape shape) {
        if (!isComplete(own) || hasTheRulesOfItsBase()) {
            return this;
        }
        int vocabulary = vocabulary(shape);
        Map<String, Integer> beyond = tokens(own);
        Map<String, Integer> known = tokens(base);
        beyond.entrySet()
                .removeIf(token ->
                        token.getValue() < vocabulary || token.getValue().equals(known.get(token.getKey())));
        if (beyond.isEmpty()) {
            return this;
        }
        Map<String, String> rest = new TreeMap<>(own);
        rest.remove(Tokenizer.RULES_FILE);
        beyond.remove(special(own, "pad_token"));
        beyond.forEach((token, id) -> {
            throw RunException.input(
                    "Cannot read %s: token %d is '%s', but the base model has only %d embeddings (use the"
                            + " resized base model that the adapter was trained on)",
                    new Path(folder, Tokenizer.RULES_FILE), id, token, vocabulary);
        });
        return new OwnTokenizer(folder, rest, base);
    }

    private int vocabulary(ModelShape shape) {
        try {
            return shape.asText().vocabulary();
        } catch (RunException e) {
            throw new RunException(
                    e.kind(),
                    "Cannot read %s: only the adapter of a text model can have a tokenizer (remove the file)"
                            .formatted(new Path(folder, Tokenizer.RULES_FILE)),
                    e);
        }
    }

    private boolean hasTheRulesOfItsBase() {
        return Objects.equals(own.get(Tokenizer.RULES_FILE), base.get(Tokenizer.RULES_FILE));
    }

    private static void putTemplate(Map<String, String> files, Map<String, String> from) {
        files.keySet().removeIf(name -> name.endsWith(TEMPLATES));
        from.forEach((name, text) -> {
            if (name.endsWith(TEMPLATES)) {
                files.put(name, text);
            }
        });
        if (!inConfig(from).isNull() && tree(files, Tokenizer.CONFIG_FILE) instanceof ObjectNode config) {
            files.put(
                    Tokenizer.CONFIG_FILE, config.set(TEMPLATE, inConfig(from)).toString());
        }
    }

    /** Returns the chat template, or a JSON null if there is none. */
    private static JsonNode template(Map<String, String> files) {
        String file = files.get(ChatTemplate.FILE);
        return file == null ? inConfig(files) : new TextNode(file);
    }

    private static JsonNode inConfig(Map<String, String> files) {
        JsonNode template = tree(files, Tokenizer.CONFIG_FILE).path(TEMPLATE);
        return template.isMissingNode() ? NullNode.getInstance() : template;
    }

    private static String special(Map<String, String> files, String name) {
        JsonNode token = tree(files, Tokenizer.CONFIG_FILE).path(name);
        return token.path("content").asText(token.asText());
    }

    private static Map<String, Integer> tokens(Map<String, String> files) {
        JsonNode rules = tree(files, Tokenizer.RULES_FILE);
        Map<String, Integer> tokens = new HashMap<>();
        rules.path("model")
                .path("vocab")
                .properties()
                .forEach(token -> tokens.put(token.getKey(), token.getValue().asInt()));
        rules.path("added_tokens")
                .forEach(token -> tokens.put(
                        token.path("content").asText(), token.path("id").asInt()));
        return tokens;
    }

    private static JsonNode tree(Map<String, String> files, String name) {
        return UntrustedJson.tree(files.getOrDefault(name, "{}"), name);
    }
}
