package org.waggle.executor.policy;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.executor.engine.ClassifierConfig;
import org.waggle.executor.engine.ScoredToken;
import org.waggle.executor.prompt.ChatTemplate;
import org.waggle.executor.prompt.Pooling;
import org.waggle.executor.prompt.Prompts;
import org.waggle.executor.tokenizer.EncoderFormat;
import org.waggle.executor.tokenizer.Tokenizer;

/**
 * A thread-safe, per-JVM LRU cache of tokenizers and chat templates. An evicted tokenizer stays usable, and is freed
 * once nothing references it.
 */
public final class TokenizerCache {
    /** Maximum number of cached tokenizers. */
    static final int MOST = 16;

    private static final Map<Map<String, String>, Opened> OPEN =
            Collections.synchronizedMap(new LinkedHashMap<>(MOST, 0.75f, true) {
                @Override
                protected boolean removeEldestEntry(Map.Entry<Map<String, String>, Opened> eldest) {
                    return size() > MOST;
                }
            });

    private TokenizerCache() {}

    private record Opened(Tokenizer tokenizer, Optional<ChatTemplate> template) {}

    /** Returns a model's prompt encoder. The cache owns its tokenizer. */
    public static Prompts prompts(ModelSpec spec) {
        if (spec.shape() instanceof MediaShape media) {
            return prompts(media.tokenizerFiles(), new PromptRecipe.Plain());
        }
        if (spec.prompts() instanceof PromptRecipe.Guided) {
            throw RunException.input("Invalid prompts: guided (must be plain or chat for a language model)");
        }
        Prompts prompts = prompts(spec.files(), spec.prompts());
        if (spec.shape().isEncoder()) {
            return prompts.encoded(encoderFormat(spec, ClassifierConfig.of(spec.files())));
        }
        // Rejects a decoder without an EOS token when it is opened, not in its first step.
        prompts.tokenizer().endOfSequence();
        if (spec.shape().hasLmHead()) {
            return prompts;
        }
        ClassifierConfig config = ClassifierConfig.of(spec.files());
        return config.scoredToken() == ScoredToken.LAST ? prompts.pooled(new Pooling(config.padding())) : prompts;
    }

    /** Returns the input format that a configuration selects for an encoder. */
    public static EncoderFormat encoderFormat(ModelSpec spec, ClassifierConfig config) {
        return config.truncates()
                ? EncoderFormat.truncating(
                        spec.files(), config.input(), spec.shape().maxPositions())
                : EncoderFormat.whole(spec.files(), config.input());
    }

    /** Returns the prompt encoder for these model files. The cache owns its tokenizer. */
    public static Prompts prompts(Map<String, String> files, PromptRecipe recipe) {
        Opened opened = OPEN.computeIfAbsent(files, TokenizerCache::open);
        return new Prompts(opened.tokenizer(), opened.template(), recipe);
    }

    /** Returns whether two models have as many tokens, and decode each id to the same text. */
    public static boolean haveSameVocabulary(ModelSpec one, ModelSpec other) {
        return vocabulary(one).equals(vocabulary(other));
    }

    private static String vocabulary(ModelSpec model) {
        return prompts(model)
                .tokenizer()
                .decode(IntStream.range(0, model.shape().vocabulary()).toArray());
    }

    /** Number of models whose tokenizers are kept. */
    static int kept() {
        return OPEN.size();
    }

    private static Opened open(Map<String, String> files) {
        Optional<ChatTemplate> template = ChatTemplate.of(files);
        return new Opened(Tokenizer.of(files), template);
    }
}
