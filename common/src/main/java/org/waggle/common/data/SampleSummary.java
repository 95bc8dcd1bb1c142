package org.waggle.common.data;

import java.io.Serializable;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The statistics of one completion that are sent to the driver, without its tokens.
 *
 * @param sample index within its group
 * @param reward composed reward
 * @param channels score of each reward channel; NaN where it does not apply
 * @param tokens number of tokens, including an episode's observations
 * @param trainedTokens number of tokens that count in the loss, at most {@code tokens}
 * @param meanEntropy mean entropy of the trained tokens in nats
 * @param logp sum of the trained tokens' untruncated log-probabilities
 * @param stop why it ended
 * @param textHash 64-bit hash of its text
 * @param gradientNorm norm of its log-probability's gradient with respect to the LM head's weights; NaN unless the
 *     allocator {@link org.waggle.common.spi.Allocator#usesGradientNorms uses} it
 * @param blank whether its text is empty or only whitespace
 */
public record SampleSummary(
        int sample,
        double reward,
        SortedMap<String, Double> channels,
        int tokens,
        int trainedTokens,
        double meanEntropy,
        double logp,
        StopReason stop,
        long textHash,
        double gradientNorm,
        boolean blank)
        implements Serializable {
    /** Summarizes the completion at a list position in the group. */
    static SampleSummary of(ScoredGroup group, int place) {
        Completion completion = group.group().completions().get(place);
        SortedMap<String, Double> channels = new TreeMap<>();
        group.channels().forEach((name, scores) -> channels.put(name, scores.values()[place]));
        return new SampleSummary(
                completion.sample(),
                group.rewards()[place],
                channels,
                completion.length(),
                completion.trace().trainedTokens(),
                completion.trace().meanEntropy(),
                completion.trace().logp(),
                completion.stop(),
                new Seed(0).at(completion.text()).bits(),
                Double.parseDouble(completion.extra().getOrDefault(Completion.GRADIENT_NORM, "NaN")),
                completion.text().isBlank());
    }
}
