package org.waggle.executor.model.export;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.resolve.CompletionLimits;
import org.waggle.common.storage.Json;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.ReasoningHabit;
import org.waggle.executor.model.policy.TokenizerCache;
import org.waggle.executor.model.unread.GenerationSettings;
import org.waggle.executor.text.tokenizer.Tokenizer;

/**
 * The values of {@code generation_config.json} that end a completion where it ended in training.
 *
 * <p>Stop strings go under {@code stop}, the key of an OpenAI request. Under {@code stop_strings}, they would make
 * transformers' {@code generate} and {@code pipeline} fail unless the caller passes a tokenizer. One that is a single
 * token also becomes an EOS token, which needs nothing of the caller.
 */
final class GenerationDefaults {
    private static final String ENDS = "eos_token_id";
    private static final String LENGTH = "max_new_tokens";

    private GenerationDefaults() {}

    /** A model that {@code isTrained} on short replies has no limits, and gets the length that inference allows it. */
    static ObjectNode of(ModelSpec model, Optional<CompletionLimits> limits, boolean isTrained) {
        ObjectNode values = JsonNodeFactory.instance.objectNode();
        List<String> stop = limits.map(CompletionLimits::stop).orElse(List.of());
        if (!stop.isEmpty()) {
            stop.forEach(values.putArray("stop")::add);
            // Otherwise transformers drops the keys that it does not know.
            values.put("_from_model_config", false);
        }
        // An episode's limit includes the observations, and its stop strings may be part of a tool call.
        Optional<CompletionLimits> ofTurn = limits.filter(any -> !any.ofEpisodes());
        ofTurn.ifPresent(turn -> values.put(LENGTH, turn.maxTokens()));
        JsonNode config = GenerationSettings.of(model.files()).asFile();
        if (limits.isEmpty() && isTrained && !model.isClassifier() && !config.has(LENGTH)) {
            values.put(
                    LENGTH,
                    ReasoningHabit.defaultTokens(
                            model,
                            Math.min(CompletionLimits.USUAL_TOKENS, model.text().maxPositions() / 2)));
        }
        JsonNode declared = config.path(ENDS);
        List<Integer> own = (declared.isInt() ? Stream.of(declared) : Json.elements(declared))
                .map(JsonNode::intValue)
                .distinct()
                .toList();
        List<Integer> all = Stream.concat(own.stream(), ends(model, ofTurn.isPresent() ? stop : List.of()))
                .distinct()
                .toList();
        if (!all.equals(own)) {
            all.forEach(values.putArray(ENDS)::add);
        }
        return values;
    }

    /** Waggle also stops at the tokenizer's EOS token, and transformers does not. */
    private static Stream<Integer> ends(ModelSpec model, List<String> stop) {
        Tokenizer tokenizer = TokenizerCache.prompts(model).tokenizer();
        return IntStream.concat(
                        IntStream.of(tokenizer.ends()).sorted(),
                        stop.stream().flatMapToInt(text -> token(tokenizer, text)))
                .boxed();
    }

    private static IntStream token(Tokenizer tokenizer, String text) {
        try {
            // A SentencePiece tokenizer may put a space before it.
            return IntStream.of(tokenizer.encode(text))
                    .filter(token -> tokenizer.decodeVerbatim(new int[] {token}).equals(text));
        } catch (RunException e) {
            // The vocabulary lacks one of its characters.
            return IntStream.empty();
        }
    }
}
