package org.waggle.executor.engine;

import java.util.Arrays;
import java.util.stream.IntStream;

/**
 * A token batch packed for an encoder model. Sequences share no prompts. Each sequence omits its last token, which is
 * only a prediction target.
 *
 * @param packed the packed sequences
 * @param selection [2, N]: for each scored token, the index of its sequence and its token id
 * @param types token type ids, [T]: 0 up to and including a completion's first token, which ends the first segment;
 *     then 1
 */
public record EncoderTokens(PackedTokens packed, int[] selection, int[] types) {
    /** Repacks a batch, with a copy of the prompt for each completion. */
    public static EncoderTokens of(TokenBatch batch) {
        PackedTokens packed = new PackedTokens();
        IntStream.Builder sequences = IntStream.builder();
        IntStream.Builder targets = IntStream.builder();
        IntStream.Builder types = IntStream.builder();
        int sequence = 0;
        for (TokenBatch.Family family : batch.families()) {
            int[] prompt = family.prompt();
            for (int[] completion : family.completions()) {
                int length = prompt.length + Math.max(0, completion.length - 1);
                packed.root(
                        IntStream.concat(Arrays.stream(prompt), Arrays.stream(completion))
                                .toArray(),
                        length);
                IntStream.range(0, length).forEach(position -> types.add(position <= prompt.length ? 0 : 1));
                for (int token : completion) {
                    sequences.add(sequence);
                    targets.add(token);
                }
                sequence++;
            }
        }
        return new EncoderTokens(
                packed,
                IntStream.concat(sequences.build(), targets.build()).toArray(),
                types.build().toArray());
    }
}
