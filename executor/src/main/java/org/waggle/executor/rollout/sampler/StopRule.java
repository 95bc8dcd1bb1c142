package org.waggle.executor.rollout.sampler;

import java.util.Map;
import java.util.function.Function;
import java.util.function.IntPredicate;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Origin;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.StopReason;
import org.waggle.common.data.TokenTrace;

/**
 * Decides where a completion ends and why, in the same way for every generator.
 *
 * @param isEos true for the model's end-of-sequence tokens
 * @param decode returns the text of tokens, without special tokens
 */
public record StopRule(SamplingSettings settings, IntPredicate isEos, Function<int[], String> decode) {
    /** Returns whether a completion ends after its first {@code length} tokens, at least 1. */
    public boolean endsAfter(int[] tokens, int length) {
        return length == settings.maxTokens()
                || isEos.test(tokens[length - 1])
                || new StopStrings(settings.stop()).end(tokens, length, decode);
    }

    /** Builds a completion, with its text and stop reason, from finished tokens. Its sample index and round are 0. */
    public Completion completion(int[] tokens, TokenTrace trace) {
        StopStrings stop = new StopStrings(settings.stop());
        String text = decode.apply(tokens);
        StopReason otherwise = isEos.test(tokens[tokens.length - 1]) ? StopReason.END_OF_SEQUENCE : StopReason.LENGTH;
        return new Completion(
                0,
                tokens,
                stop.cut(text),
                trace,
                stop.isIn(text) ? StopReason.STOP_STRING : otherwise,
                new Origin(-1, 0, 0),
                Map.of());
    }
}
