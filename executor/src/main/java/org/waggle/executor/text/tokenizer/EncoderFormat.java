package org.waggle.executor.text.tokenizer;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.EncoderInput;
import org.waggle.executor.text.tokenizer.EncodedTexts.Side;

/**
 * The input format of an encoder model, such as BERT, for a prompt and its completion. Immutable.
 *
 * <p>As for a decoder, the tokens are split into a context passage and a completion passage. The split point encodes
 * the token type ids: the second passage starts at the last token of type 0. That passage is therefore never empty, and
 * has a token to attach the training label to.
 */
public final class EncoderFormat {
    private final EncoderInput input;
    private final int limit;
    private final Side side;
    private final boolean hasTypes;

    private EncoderFormat(Map<String, String> files, EncoderInput input, int limit) {
        JsonNode config = UntrustedJson.object(files, Tokenizer.CONFIG_FILE);
        this.input = input;
        this.limit = limit;
        this.side = config.path("truncation_side").asText().equals("left") ? Side.LEFT : Side.RIGHT;
        this.hasTypes = TokenizerClass.returnsTypeIds(files);
    }

    /** Returns the format without truncation for a model with these files. */
    public static EncoderFormat whole(Map<String, String> files, EncoderInput input) {
        return new EncoderFormat(files, input, Integer.MAX_VALUE);
    }

    /**
     * Returns a format that truncates to the context length, or to the tokenizer's {@code model_max_length} if lower.
     */
    public static EncoderFormat truncating(Map<String, String> files, EncoderInput input, int contextLength) {
        double declared = UntrustedJson.object(files, Tokenizer.CONFIG_FILE)
                .path("model_max_length")
                .asDouble(0);
        return new EncoderFormat(files, input, declared >= 1 ? (int) Math.min(declared, contextLength) : contextLength);
    }

    /** Returns how a prompt and its completion are combined. */
    public EncoderInput input() {
        return input;
    }

    /**
     * Truncates a tokenized input if so configured, and splits it into two passages before the last token with type id
     * 0.
     *
     * @throws RunException if the tokenizer's template is not that of an encoder
     */
    public List<Passage> passages(EncodedTexts encoded) {
        EncodedTexts kept = encoded.truncated(limit, side);
        int[] ids = kept.ids();
        int[] types = hasTypes ? kept.types() : new int[ids.length];
        int first = (int) IntStream.of(types).takeWhile(type -> type == 0).count();
        if (first < 2 || IntStream.of(types).skip(first).anyMatch(type -> type != 1)) {
            throw RunException.input(
                    "Invalid %s: unsupported post_processor (must put special tokens around a text, such as [CLS] and"
                            + " [SEP], with token type 0 and then 1)",
                    Tokenizer.RULES_FILE);
        }
        return List.of(
                new Passage(Arrays.copyOf(ids, first - 1), false),
                new Passage(Arrays.copyOfRange(ids, first - 1, ids.length), true));
    }
}
