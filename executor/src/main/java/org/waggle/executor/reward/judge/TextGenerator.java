package org.waggle.executor.reward.judge;

import java.util.List;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.Seed;

/** A language model that is asked questions, wherever it runs. */
interface TextGenerator {
    /**
     * Its replies, [questions][replies], in their order. The same questions have the same replies, as far as the model
     * is ours.
     */
    List<List<Reply>> replies(List<Question> questions, SamplingSettings settings);

    /** Returns one reply. */
    default Reply reply(String prompt, Seed seed, SamplingSettings settings) {
        return replies(List.of(new Question(prompt, 1, seed)), settings).get(0).get(0);
    }

    /** Masks secrets in a text that is about to be stored. Parse it first, as masking could change a verdict. */
    default String redacted(String text) {
        return text;
    }
}
