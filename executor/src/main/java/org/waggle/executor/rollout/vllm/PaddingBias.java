package org.waggle.executor.rollout.vllm;

import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.waggle.common.failure.RunException;
import org.waggle.common.message.Term;

/** The {@code logit_bias} that keeps a server from sampling the last rows of an LM head. */
final class PaddingBias {
    /** The API clamps lower values to this one, which leaves a probability that float32 cannot sample. */
    private static final int LOWEST = -100;

    /** {@code MAX_NUM_LOGIT_BIAS_TOKENS} of vLLM's model runner. */
    private static final int MAX_TOKENS = 1024;

    private PaddingBias() {}

    /**
     * Returns the bias by id, for the ids from {@code vocabulary} to the head's {@code rows}.
     *
     * @throws RunException if there are more than a server takes
     */
    static SortedMap<Integer, Integer> of(int vocabulary, int rows) {
        if (rows - vocabulary > MAX_TOKENS) {
            throw RunException.input(
                    "Cannot sample from vLLM servers: the student has %,d rows of padding that its teacher lacks, and vLLM can suppress at most %,d (%s)",
                    rows - vocabulary, MAX_TOKENS, Term.SET.of("rollouts=local"));
        }
        SortedMap<Integer, Integer> bias = new TreeMap<>();
        IntStream.range(vocabulary, rows).forEach(token -> bias.put(token, LOWEST));
        return bias;
    }
}
