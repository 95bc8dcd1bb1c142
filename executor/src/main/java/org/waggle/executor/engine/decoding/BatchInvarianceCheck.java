package org.waggle.executor.engine.decoding;

import java.util.Arrays;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.Seed;
import org.waggle.common.spi.DecodingSession;
import org.waggle.executor.engine.DecodingSpec;
import org.waggle.executor.engine.Padding;
import org.waggle.executor.engine.Policy;
import org.waggle.executor.text.tokenizer.Tokenizer;

/**
 * Tests whether a policy's sampling is batch-invariant on this hardware and in its precision. {@link Padding} achieves
 * that on the CPUs tested, but others may round differently.
 */
public record BatchInvarianceCheck(Policy policy, Tokenizer tokenizer) {
    private static final int TOKENS = 6;
    private static final int MAX_APPENDED = 3;
    private static final int[] BATCH_SIZES = {2, 3, 5, 8, 32};
    private static final SamplingSettings SETTINGS = new SamplingSettings(1, 0, 1, 0, TOKENS);

    /**
     * Returns the smallest tested batch size at which a sequence's log-probabilities differ from batch size 1, if any.
     */
    public OptionalInt firstDifference() {
        float[] alone = logp(1);
        return Arrays.stream(BATCH_SIZES)
                .filter(sequences -> !Arrays.equals(alone, logp(sequences)))
                .findFirst();
    }

    /**
     * Returns the sampled tokens' log-probabilities for the first sequence of a batch; the other prompts are longer.
     */
    private float[] logp(int sequences) {
        List<int[]> prompts =
                IntStream.range(0, sequences).mapToObj(this::prompt).toList();
        int[] slots = IntStream.range(0, sequences).toArray();
        float[] first = new float[TOKENS];
        int longest = prompts.get(sequences - 1).length;
        try (DecodingSession session =
                        policy.session(new DecodingSpec(tokenizer, sequences, longest + MAX_APPENDED + TOKENS));
                DecodingSession.Prefix prefix = session.prefill(prompts)) {
            session.seat(prefix, slots, slots);
            for (int token = 0; token < TOKENS; token++) {
                if (token == TOKENS / 2) {
                    session.append(
                            slots, Arrays.stream(slots).mapToObj(this::appended).toArray(int[][]::new));
                }
                first[token] = session.step(slots, uniforms(sequences, token), SETTINGS)
                        .logpPolicy()[0];
            }
        }
        return first;
    }

    private int[] prompt(int sequence) {
        int vocabulary = policy.shape().asText().vocabulary();
        return IntStream.range(0, 4 + sequence)
                .map(index -> (31 * sequence + 7 * index) % vocabulary)
                .toArray();
    }

    private int[] appended(int sequence) {
        return Arrays.copyOf(prompt(sequence), 1 + sequence % MAX_APPENDED);
    }

    static float[] uniforms(int sequences, int token) {
        float[] uniforms = new float[sequences];
        for (int i = 0; i < sequences; i++) {
            uniforms[i] = (float) new Seed(i).at(token).uniform();
        }
        return uniforms;
    }
}
