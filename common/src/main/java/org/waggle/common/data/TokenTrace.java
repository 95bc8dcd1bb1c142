package org.waggle.common.data;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The policy's per-token outputs for a completion. Arrays are [tokens] unless noted.
 *
 * @param logpSampled log-probability under the sampling distribution, after all filters
 * @param logpPolicy log-probability under softmax(logits / temperature), untruncated; used by objectives
 * @param entropy entropy in nats of softmax(logits / temperature), untruncated
 * @param trained loss mask; false for forced or externally supplied tokens
 * @param values the critic's estimates before each token and after the last, [tokens + 1]; empty without a critic
 */
public record TokenTrace(float[] logpSampled, float[] logpPolicy, float[] entropy, boolean[] trained, float[] values) {
    /** Checks that the arrays have one length. */
    public TokenTrace {
        int length = logpPolicy.length;
        if (logpSampled.length != length || entropy.length != length || trained.length != length) {
            throw new IllegalArgumentException("Invalid trace: its arrays differ in length");
        }
        if (values.length != 0 && values.length != length + 1) {
            throw new IllegalArgumentException(
                    "Invalid trace: %d values for %d tokens (must be 0, or one more)".formatted(values.length, length));
        }
    }

    /** A trace of a policy without a critic. */
    public TokenTrace(float[] logpSampled, float[] logpPolicy, float[] entropy, boolean[] trained) {
        this(logpSampled, logpPolicy, entropy, trained, new float[0]);
    }

    /** Returns a trace in which all tokens count in the loss. */
    public static TokenTrace sampled(float[] logpSampled, float[] logpPolicy, float[] entropy) {
        boolean[] trained = new boolean[logpPolicy.length];
        Arrays.fill(trained, true);
        return new TokenTrace(logpSampled, logpPolicy, entropy, trained);
    }

    /**
     * Returns a trace for tokens that the policy did not sample. All values are 0, and all tokens are masked out of the
     * loss.
     */
    public static TokenTrace untrained(int tokens) {
        return new TokenTrace(new float[tokens], new float[tokens], new float[tokens], new boolean[tokens]);
    }

    /** Joins traces, without their critic values. */
    public static TokenTrace concat(List<TokenTrace> parts) {
        TokenTrace all = untrained(parts.stream().mapToInt(TokenTrace::length).sum());
        int at = 0;
        for (TokenTrace part : parts) {
            System.arraycopy(part.logpSampled, 0, all.logpSampled, at, part.length());
            System.arraycopy(part.logpPolicy, 0, all.logpPolicy, at, part.length());
            System.arraycopy(part.entropy, 0, all.entropy, at, part.length());
            System.arraycopy(part.trained, 0, all.trained, at, part.length());
            at += part.length();
        }
        return all;
    }

    /**
     * Returns the index of the last token of each contiguous span of unmasked tokens. In an episode, each span is one
     * turn of the policy.
     */
    public int[] turnEnds() {
        return IntStream.range(0, trained.length)
                .filter(token -> trained[token] && (token + 1 == trained.length || !trained[token + 1]))
                .toArray();
    }

    /** Returns a copy whose loss mask is intersected with {@code among}, [tokens]. */
    public TokenTrace counting(boolean[] among) {
        boolean[] fewer = new boolean[trained.length];
        for (int token = 0; token < fewer.length; token++) {
            fewer[token] = trained[token] && among[token];
        }
        return new TokenTrace(logpSampled, logpPolicy, entropy, fewer, values);
    }

    /** Returns a copy with the critic's value estimates, [tokens + 1]. */
    public TokenTrace with(float[] said) {
        return new TokenTrace(logpSampled, logpPolicy, entropy, trained, said);
    }

    /** Number of tokens. */
    public int length() {
        return logpPolicy.length;
    }

    /** Number of tokens that count in the loss. */
    public int trainedTokens() {
        return count(trained);
    }

    /** Returns the number of tokens that a loss mask keeps. */
    public static int count(boolean[] trained) {
        int count = 0;
        for (boolean token : trained) {
            count += token ? 1 : 0;
        }
        return count;
    }

    /** Returns the sum of the trained tokens' untruncated log-probabilities, in nats. */
    public double logp() {
        return sumOfTrained(logpPolicy);
    }

    /** Returns the mean entropy of the trained tokens in nats; 0 if there is none. */
    public double meanEntropy() {
        return sumOfTrained(entropy) / Math.max(1, trainedTokens());
    }

    private double sumOfTrained(float[] numbers) {
        double sum = 0;
        for (int token = 0; token < numbers.length; token++) {
            sum += trained[token] ? numbers[token] : 0;
        }
        return sum;
    }
}
