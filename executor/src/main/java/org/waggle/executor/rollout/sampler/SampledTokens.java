package org.waggle.executor.rollout.sampler;

import java.util.Arrays;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Seed;
import org.waggle.common.data.TokenTrace;
import org.waggle.common.spi.DecodingSession;

/** The tokens that a slot has sampled so far, with their scores. */
public final class SampledTokens {
    private static final float ONE_BELOW = Math.nextDown(1f);

    private final StopRule stop;
    private final int[] tokens;
    private final float[] logpSampled;
    private final float[] logpPolicy;
    private final float[] entropy;
    private int length;

    /** Creates an empty sequence that ends by the given stop rule. */
    public SampledTokens(StopRule stop) {
        int maxTokens = stop.settings().maxTokens();
        this.stop = stop;
        this.tokens = new int[maxTokens];
        this.logpSampled = new float[maxTokens];
        this.logpPolicy = new float[maxTokens];
        this.entropy = new float[maxTokens];
    }

    /** Returns a copy that grows independently. */
    public SampledTokens copy() {
        SampledTokens copy = new SampledTokens(stop);
        System.arraycopy(tokens, 0, copy.tokens, 0, length);
        System.arraycopy(logpSampled, 0, copy.logpSampled, 0, length);
        System.arraycopy(logpPolicy, 0, copy.logpPolicy, 0, length);
        System.arraycopy(entropy, 0, copy.entropy, 0, length);
        copy.length = length;
        return copy;
    }

    /** Returns the number of tokens. */
    public int length() {
        return length;
    }

    /** Returns the tokens from an index on. */
    public int[] from(int index) {
        return Arrays.copyOfRange(tokens, index, length);
    }

    /** Returns the random number for the next token, which depends only on the seed and the token's index. */
    public float uniform(Seed seed) {
        return Math.min((float) seed.at(length).uniform(), ONE_BELOW);
    }

    /** Appends the token and scores from one row of a decoding step's result. */
    public void append(DecodingSession.Draw draw, int row) {
        tokens[length] = draw.tokens()[row];
        logpSampled[length] = draw.logpSampled()[row];
        logpPolicy[length] = draw.logpPolicy()[row];
        entropy[length] = draw.entropy()[row];
        length++;
    }

    /** Returns whether the completion ends here. */
    public boolean isFinished() {
        return length > 0 && stop.endsAfter(tokens, length);
    }

    /**
     * Returns the sampled tokens, of which there must be at least one, as a completion. An unfinished completion counts
     * as truncated by length.
     */
    public Completion completion() {
        TokenTrace trace = TokenTrace.sampled(
                Arrays.copyOf(logpSampled, length), Arrays.copyOf(logpPolicy, length), Arrays.copyOf(entropy, length));
        return stop.completion(from(0), trace);
    }
}
