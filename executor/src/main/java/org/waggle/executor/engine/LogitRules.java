package org.waggle.executor.engine;

import java.io.Serializable;
import java.util.List;

/**
 * What a decoding session does to the logits at every step, whatever the sampler.
 *
 * <p>The vocabulary defines the policy, so it changes all scores of a draw. The other rules are transformers' logits
 * processors. They apply before the temperature, also to greedy decoding, and change only the distribution that is
 * sampled. They leave out a step for which the sampler lists the allowed tokens, so a label is never penalized.
 *
 * @param vocabulary the policy is the softmax over at most this many leading rows of the LM head
 * @param repetitionPenalty divides the positive logits of the tokens in a sequence, prompt included, and multiplies the
 *     negative ones (arXiv:1909.05858, section 4.1); positive, and 1 for none
 * @param suppressed tokens that are never sampled; ids outside the vocabulary have no effect
 * @param suppressedFirst likewise, for the first token of a turn
 */
public record LogitRules(
        int vocabulary, double repetitionPenalty, List<Integer> suppressed, List<Integer> suppressedFirst)
        implements Serializable {
    /** Samples from the unchanged model. */
    public static final LogitRules NONE = within(Integer.MAX_VALUE);

    public LogitRules {
        suppressed = List.copyOf(suppressed);
        suppressedFirst = List.copyOf(suppressedFirst);
    }

    /** Returns the rules that only leave out the ids from {@code vocabulary} on. */
    public static LogitRules within(int vocabulary) {
        return new LogitRules(vocabulary, 1, List.of(), List.of());
    }
}
