package org.waggle.executor.engine;

import org.waggle.common.spi.DecodingSession;
import org.waggle.executor.text.tokenizer.Tokenizer;

/**
 * The settings of a session that decodes text.
 *
 * @param tokenizer decodes tokens and defines those that end a sequence
 * @param slots number of sequences decoded at once, at least 1
 * @param maxLength longest prompt plus completion, at most the context length
 * @param cacheLimit see {@link KvCache#limit}; it applies only on a GPU
 * @param rules what every step does to the logits
 */
public record DecodingSpec(Tokenizer tokenizer, int slots, int maxLength, long cacheLimit, LogitRules rules)
        implements SessionSpec<DecodingSession> {

    /** Samples from the unchanged model. */
    public DecodingSpec(Tokenizer tokenizer, int slots, int maxLength, long cacheLimit) {
        this(tokenizer, slots, maxLength, cacheLimit, LogitRules.NONE);
    }

    /** Gives every slot room for its full length. */
    public DecodingSpec(Tokenizer tokenizer, int slots, int maxLength) {
        this(tokenizer, slots, maxLength, KvCache.NO_LIMIT);
    }

    @Override
    public Class<DecodingSession> type() {
        return DecodingSession.class;
    }
}
