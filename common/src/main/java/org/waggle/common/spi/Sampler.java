package org.waggle.common.spi;

import java.util.List;
import org.waggle.common.data.Attachment;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Problem;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.Seed;

/**
 * A generation strategy, such as plain sampling, tree sampling, search or forced prefixes. Drives a
 * {@link DecodingSession}.
 */
public interface Sampler extends Component {
    /**
     * A request for completions of one problem.
     *
     * @param prompt its prompt as token ids
     * @param firstSample index of the first completion
     * @param samples number of completions
     * @param seed seed of the group; a token is sampled with {@code seed.at(sample).at(token)}
     * @param round rollout round within the step
     */
    record Request(Problem problem, int[] prompt, int firstSample, int samples, Seed seed, int round) {}

    /** A reward channel with its weight in the composed reward. */
    record WeightedReward(String name, Reward reward, double weight) {}

    /** Tokenizes text that a sampler inserts into a language model's sequence instead of sampling it. */
    interface TextFormat {
        /** Tokenizes a text as the forced beginning of a completion for the given problem. */
        int[] opening(Problem problem, String text);

        /** Returns the tokens that end a completion. */
        int[] ends();

        /**
         * Returns the tokens that append a follow-up message to a completion that lacks its end token. In a chat, they
         * end the assistant turn and add a user turn. In plain text, they are the end token and the message.
         */
        int[] followUp(Problem problem, String message);
    }

    /** A sampler's access to requests, policy and rewards. Only Waggle implements it, so methods may be added. */
    interface Rollout {
        /** Returns the requests to fill. */
        List<Request> requests();

        /** The policy, ready to decode; only for a sampler that {@link Sampler#needsDecodingSession}. */
        DecodingSession policy();

        /** Returns the policy as a generator. While it runs, it owns all slots of {@link #policy}. */
        default Generator generator() {
            throw new UnsupportedOperationException("This rollout has no generator");
        }

        /** Returns how text is encoded for the policy. */
        default TextFormat text() {
            throw new UnsupportedOperationException("This rollout has no tokenizer");
        }

        /**
         * Scores candidates in one batch, with the {@link Sampler#rewardChannel}. Only for a sampler that
         * {@link Sampler#usesRewards}.
         *
         * @param request index of the candidates' request
         * @param candidates at least one, with distinct sample indices; they need not be finished
         * @return finite scores, [candidates]. A candidate that {@code failed-rewards} would drop gets the lowest score
         *     among the others, or 0 if none has a score
         */
        default double[] score(int request, List<Completion> candidates) {
            throw new UnsupportedOperationException("This rollout has no rewards");
        }

        /**
         * Returns the rewards with nonzero weights, for a sampler that differentiates their sum.
         *
         * @throws org.waggle.common.failure.RunException if the composer is not a weighted sum
         */
        default List<WeightedReward> rewards() {
            throw new UnsupportedOperationException("This rollout has no rewards");
        }

        /** Returns the training step. Only for a sampler that {@link Sampler#usesRewards}. */
        default StepContext step() {
            throw new UnsupportedOperationException("This rollout has no step");
        }

        /**
         * Adds to a request's cost, which is logged as {@code cost/NAME} per completion. Calls to {@link #score} are
         * counted automatically.
         */
        default void spent(int request, String name, double amount) {}

        /**
         * Submits a finished completion, in any order.
         *
         * @param request index of its request
         */
        void finished(int request, Completion completion);
    }

    /** Returns the token sampling settings. */
    SamplingSettings settings();

    /** Generates the completions that a rollout requests. */
    void sample(Rollout rollout);

    /** Returns false if it uses only {@link Rollout#generator}, so that it also works with inference servers. */
    default boolean needsDecodingSession() {
        return true;
    }

    /** Returns whether this sampler supports a model's output media type; by default, only text. */
    @Override
    default boolean supports(String mediaType) {
        return mediaType.equals(Attachment.TEXT);
    }

    /** Returns true if it calls rewards while it samples, or depends on the training step. */
    default boolean usesRewards() {
        return false;
    }

    /**
     * Returns the name of the reward channel that the sampler scores candidates with; empty to use the composed reward.
     */
    default String rewardChannel() {
        return "";
    }

    /** Returns the number of decoding slots that a single search of this sampler occupies at once. */
    default int slotsNeeded() {
        return 1;
    }

    /** Returns a bound on the tokens that it forces into a sequence, beyond the prompt and {@code max-tokens}. */
    default int reservedTokens() {
        return 0;
    }

    /** Returns the largest group size that this sampler supports. */
    default int maxSamples() {
        return Integer.MAX_VALUE;
    }

    /**
     * Returns true if it selects or steers completions by their merit, which biases a policy gradient. Restricting them
     * to valid ones does not count.
     */
    default boolean isGuided() {
        return false;
    }

    /** Returns true if its completions do not depend on the seed, whatever the temperature. */
    default boolean ignoresSeed() {
        return false;
    }

    /**
     * Returns the sampler to use for a problem, and for others whose prompt ends in the same token. One that chooses
     * among fixed completions lowers {@code max-tokens} to the longest, which leaves more of the context to the prompt.
     *
     * @throws org.waggle.common.failure.RunException if its settings allow no completion
     */
    default Sampler fittedTo(TextFormat text, Problem problem) {
        return this;
    }

    /**
     * Validates the sampler's settings for a media type that it {@link #supports}. Returns an error as {@code key value
     * (rule)}, or an empty string if they are valid.
     */
    default String objection(String mediaType) {
        return "";
    }
}
