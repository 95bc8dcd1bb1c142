package org.waggle.executor.model.policy;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.executor.engine.config.ClassifierConfig;
import org.waggle.executor.prompt.ChatTemplate;
import org.waggle.executor.prompt.Prompts;
import org.waggle.executor.prompt.image.ImageProcessor;
import org.waggle.executor.text.tokenizer.EncoderFormat;
import org.waggle.executor.text.tokenizer.Tokenizer;

/**
 * A thread-safe, per-JVM LRU cache of tokenizers and chat templates. An evicted tokenizer stays usable, and is freed
 * once nothing references it.
 */
public final class TokenizerCache {
    /** Maximum number of cached tokenizers. */
    static final int MAX_SIZE = 16;

    private static final Map<Map<String, String>, Opened> OPEN =
            Collections.synchronizedMap(new LinkedHashMap<>(MAX_SIZE, 0.75f, true) {
                @Override
                protected boolean removeEldestEntry(Map.Entry<Map<String, String>, Opened> eldest) {
                    return size() > MAX_SIZE;
                }
            });

    private TokenizerCache() {}

    private record Opened(Tokenizer tokenizer, Optional<ChatTemplate> template, ImageProcessor processor) {}

    /** Returns a model's prompt encoder. The cache owns its tokenizer. */
    public static Prompts prompts(ModelSpec spec) {
        return spec.modality().prompts(spec);
    }

    /** Returns the input format that a configuration selects for an encoder. */
    public static EncoderFormat encoderFormat(ModelSpec spec, ClassifierConfig config) {
        return config.truncates()
                ? EncoderFormat.truncating(
                        spec.files(), config.input(), spec.text().maxPositions())
                : EncoderFormat.whole(spec.files(), config.input());
    }

    /** Returns the prompt encoder for these model files. The cache owns its tokenizer. */
    public static Prompts prompts(Map<String, String> files, PromptRecipe recipe) {
        Opened opened = opened(files);
        return new Prompts(opened.tokenizer(), opened.template(), recipe).with(opened.processor());
    }

    /**
     * Makes the caller's copy of the files the key. Comparing two copies reads megabytes, and validation asks several
     * times for each row.
     */
    private static Opened opened(Map<String, String> files) {
        synchronized (OPEN) {
            Opened known = OPEN.remove(files);
            Opened opened = known == null ? open(files) : known;
            OPEN.put(files, opened);
            return opened;
        }
    }

    /** Returns whether two models have the same vocabulary size, and decode each token id to the same text. */
    public static boolean haveSameVocabulary(ModelSpec one, ModelSpec other) {
        return one.modality().vocabularyText(one).equals(other.modality().vocabularyText(other));
    }

    /** Number of models whose tokenizers are kept. */
    static int kept() {
        return OPEN.size();
    }

    private static Opened open(Map<String, String> files) {
        Optional<ChatTemplate> template = ChatTemplate.of(files);
        return new Opened(Tokenizer.of(files), template, new ImageProcessor(files));
    }
}
