package org.waggle.common.spi;

import java.util.List;
import org.waggle.common.data.SamplingSettings;

/**
 * A policy's decoding state: a fixed number of slots, each with one sequence's KV cache. A sampler assigns prompts to
 * slots, steps all active slots at once, optionally forces tokens, and frees slots.
 */
public interface DecodingSession extends AutoCloseable {
    /**
     * The result of one decoding step. Arrays are [active slots], in the order given.
     *
     * @param tokens sampled tokens
     * @param logpSampled log-probability under the sampling distribution
     * @param logpPolicy log-probability under the untruncated policy
     * @param entropy entropy of the untruncated policy in nats
     */
    record Draw(int[] tokens, float[] logpSampled, float[] logpPolicy, float[] entropy) {}

    /**
     * Tokens that a slot could sample next.
     *
     * @param logp of each token, under the untruncated policy
     * @param entropy of that distribution, in nats
     */
    record Candidates(int[] tokens, float[] logp, float entropy) {}

    /**
     * A logit bias. It applies after the temperature and before top-k, top-p and min-p, and of a {@link Draw}'s scores
     * it changes only {@code logpSampled}.
     *
     * @param tokens distinct ids
     * @param shifts finite, in nats, for each token
     * @param only whether all other tokens are excluded
     */
    record Bias(int[] tokens, float[] shifts, boolean only) {
        /** The empty bias, which leaves the logits unchanged. */
        public static final Bias NONE = new Bias(new int[0], new float[0], false);

        public Bias {
            if (tokens.length != shifts.length || (only && tokens.length == 0)) {
                throw new IllegalArgumentException(
                        "Invalid bias: %d shifts for %d tokens (must be one each, and allow a token)"
                                .formatted(shifts.length, tokens.length));
            }
        }

        /** Returns a bias that allows only these tokens, and keeps their relative probabilities. */
        public static Bias allowing(int... tokens) {
            return new Bias(tokens, new float[tokens.length], true);
        }
    }

    /** A prefilled batch of prompts, from which slots are forked. */
    interface Prefix extends AutoCloseable {
        @Override
        void close();
    }

    /** Returns the number of slots, which is how many sequences can be decoded at once. */
    int slots();

    /** True if a token ends a completion. */
    boolean ends(int token);

    /** Decodes tokens, skipping special tokens. */
    String text(int[] tokens);

    /**
     * Makes all later decoding bitwise batch-invariant on a CPU. Otherwise batches are as large as possible, which is
     * faster, but their size and their longest sequence can change the rounding.
     */
    default void isolate() {}

    /** Prefills each prompt once, however many completions will be forked from it. */
    Prefix prefill(List<int[]> prompts);

    /**
     * Starts a sequence in each slot {@code slots[i]} from the KV cache of prompt {@code rows[i]} of a prefilled batch.
     */
    void seat(Prefix prefix, int[] rows, int[] slots);

    /**
     * Appends tokens that the policy did not sample, such as a tool's result, to occupied slots. Only these tokens and
     * each slot's last sampled token pass through the model; the earlier KV cache is kept. The count of
     * {@code min-tokens} restarts.
     *
     * @param slots distinct slots
     * @param tokens the tokens for each slot; may be empty, and must leave room for one more token
     * @throws UnsupportedOperationException by default; all of Waggle's sessions override this method
     */
    default void append(int[] slots, int[][] tokens) {
        throw new UnsupportedOperationException(
                "Cannot append tokens: " + getClass().getName() + " has no append");
    }

    /**
     * Copies the sequence in slot {@code from[i]} to slot {@code to[i]}, with its KV cache, so nothing is recomputed.
     * All source slots are read before any target slot is written.
     *
     * @param to distinct slots
     */
    default void fork(int[] from, int[] to) {
        throw unsupported("fork");
    }

    /**
     * Replaces the token that the last step sampled for a slot.
     *
     * @throws IllegalStateException if anything but a fork has happened to the slot since that step
     */
    default void force(int slot, int token) {
        throw unsupported("force");
    }

    /**
     * Returns candidates for the next token of each slot, without sampling.
     *
     * @param top number of most likely tokens to list first, by decreasing probability; capped at the vocabulary size
     * @param named for each slot, additional tokens to list after the top tokens
     * @param temperature divides the logits; 0 counts as 1
     */
    default List<Candidates> peek(int[] slots, int top, List<int[]> named, double temperature) {
        throw unsupported("peek");
    }

    private UnsupportedOperationException unsupported(String method) {
        return new UnsupportedOperationException(
                "Cannot guide decoding: %s has no %s".formatted(getClass().getName(), method));
    }

    /**
     * Samples and appends the next token of each active slot.
     *
     * @param slots the active slots
     * @param uniforms one uniform random number in [0, 1) per slot
     */
    Draw step(int[] slots, float[] uniforms, SamplingSettings settings);

    /** Samples the next tokens with a logit bias per slot. Zero shifts are bitwise identical to no bias. */
    default Draw step(int[] slots, float[] uniforms, SamplingSettings settings, List<Bias> biases) {
        throw unsupported("biased step");
    }

    @Override
    void close();
}
