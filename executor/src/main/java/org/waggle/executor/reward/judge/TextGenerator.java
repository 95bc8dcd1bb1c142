package org.waggle.executor.reward.judge;

import java.util.List;
import org.waggle.common.data.SamplingSettings;

/** A language model that is asked questions, wherever it runs. */
interface TextGenerator {
    /**
     * Its replies, [questions][replies], in their order. The same questions have the same replies, as far as the model
     * is ours.
     */
    List<List<Reply>> replies(List<Question> questions, SamplingSettings settings);
}
