package org.waggle.search.branch;

import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.waggle.common.data.Completion;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.Seed;
import org.waggle.common.spi.DecodingSession;
import org.waggle.common.spi.DecodingSession.Bias;
import org.waggle.common.spi.DecodingSession.Candidates;
import org.waggle.executor.rollout.sampler.SampledTokens;

/**
 * One sequence of a {@link Search}, in its own slot of the decoding batch. {@link #sample} and {@link #peek} only queue
 * work, which is batched with the work of other branches before the search resumes.
 */
public final class Branch {
    private final int slot;
    private SampledTokens tokens;
    private @Nullable Sampling sampling;
    private @Nullable Peek peek;
    private @Nullable Candidates candidates;

    /**
     * A request to sample.
     *
     * @param settings their length limit and stop strings are not read
     * @param seed a token's random number is {@code seed.at(index)}
     * @param bias returns the bias of the next token
     * @param until is tested after each token
     */
    record Sampling(SamplingSettings settings, Seed seed, Supplier<Bias> bias, Predicate<Branch> until) {}

    /** A pending peek, with the arguments for {@link DecodingSession#peek}. */
    record Peek(int top, int[] named, double temperature) {}

    Branch(int slot, SampledTokens tokens) {
        this.slot = slot;
        this.tokens = tokens;
    }

    /** Samples until a condition holds after a token, or the completion ends. Does nothing if it has ended. */
    public void sample(SamplingSettings settings, Seed seed, Predicate<Branch> until) {
        sample(settings, seed, () -> Bias.NONE, until);
    }

    /** Samples until a condition holds or the completion ends, with a logit bias that is computed before each token. */
    public void sample(SamplingSettings settings, Seed seed, Supplier<Bias> bias, Predicate<Branch> until) {
        sampling = isFinished() ? null : new Sampling(settings, seed, bias, until);
    }

    /**
     * Requests the {@link #candidates} for the next token: the {@code top} most likely tokens, followed by the token
     * ids in {@code named}.
     */
    public void peek(int top, int[] named, double temperature) {
        peek = new Peek(top, named, temperature);
    }

    /** Returns the result of the last {@link #peek}. */
    public Candidates candidates() {
        return Objects.requireNonNull(candidates);
    }

    /** Returns the number of sampled tokens. */
    public int length() {
        return tokens.length();
    }

    /** Returns the sampled tokens from an index on. */
    public int[] tokensFrom(int index) {
        return tokens.from(index);
    }

    /** Returns whether its completion has ended. */
    public boolean isFinished() {
        return tokens.isFinished();
    }

    /** Returns the tokens sampled so far as a completion. At least one token must have been sampled. */
    public Completion completion() {
        return tokens.completion();
    }

    /**
     * Returns this branch's completion with one more token, whose log-probabilities and entropy are 0. The branch is
     * unchanged.
     */
    public Completion followedBy(int token) {
        SampledTokens longer = tokens.copy();
        longer.append(new DecodingSession.Draw(new int[] {token}, new float[1], new float[1], new float[1]), 0);
        return longer.completion();
    }

    int slot() {
        return slot;
    }

    SampledTokens tokens() {
        return tokens;
    }

    void replace(SampledTokens others) {
        tokens = others;
    }

    boolean isBusy() {
        return sampling != null || peek != null;
    }

    Optional<Sampling> sampling() {
        return Optional.ofNullable(sampling);
    }

    Optional<Peek> peeking() {
        return Optional.ofNullable(peek);
    }

    void peeked(Candidates found) {
        candidates = found;
        peek = null;
    }

    void sampled(DecodingSession.Draw draw, int row) {
        tokens.append(draw, row);
        if (isFinished() || Objects.requireNonNull(sampling).until().test(this)) {
            sampling = null;
        }
    }
}
