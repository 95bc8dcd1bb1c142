package org.waggle.common.data;

import java.util.List;
import java.util.OptionalDouble;

/**
 * A group as it is shared between nodes: text that the receiver scores itself, without token ids or rewards. As in SAPO
 * (arXiv:2509.08721), it holds the question, ground truth, completions and verification metadata.
 *
 * @param sender name of the node that sampled it
 * @param round step of the sender's run, from 1
 * @param ordinal index of the problem in the sender's round, from 0
 * @param policyVersion number of updates applied to the sender's policy
 * @param problem the problem, with its ground truth and the columns that rewards need
 * @param completions ordered by sample index
 */
public record SharedGroup(
        String sender,
        int round,
        int ordinal,
        long policyVersion,
        Problem problem,
        List<SharedCompletion> completions) {
    public SharedGroup {
        completions = List.copyOf(completions);
    }

    /**
     * A completion as it is shared.
     *
     * @param text decoded text, without special tokens
     * @param stop why it ended; if the sender sampled EOS, the receiver appends its own EOS token
     * @param logp summed log-probability under the sender's policy, in nats, if published
     */
    public record SharedCompletion(String text, StopReason stop, OptionalDouble logp) {}

    /** Returns a copy with another sender name. */
    public SharedGroup from(String name) {
        return new SharedGroup(name, round, ordinal, policyVersion, problem, completions);
    }

    /** Returns a copy with the receiver's own version of the problem. */
    public SharedGroup about(Problem own) {
        return new SharedGroup(sender, round, ordinal, policyVersion, own, completions);
    }

    /**
     * Converts a node's own group to its shared form.
     *
     * @param withLogp whether summed log-probabilities are published
     */
    public static SharedGroup of(String sender, Group group, boolean withLogp) {
        return new SharedGroup(
                sender,
                group.id().step(),
                group.id().ordinal(),
                group.policyVersion(),
                group.problem(),
                group.completions().stream()
                        .map(completion -> new SharedCompletion(
                                completion.text(),
                                completion.stop(),
                                withLogp ? OptionalDouble.of(completion.trace().logp()) : OptionalDouble.empty()))
                        .toList());
    }
}
