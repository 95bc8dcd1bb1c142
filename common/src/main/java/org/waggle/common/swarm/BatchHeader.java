package org.waggle.common.swarm;

import java.util.List;

/**
 * The metadata of a batch file.
 *
 * @param swarm name of the target swarm
 * @param run name of the sender's run
 * @param node name of the sending node
 * @param round step of the sender's run
 * @param model description of the policy, for display
 * @param policyVersion number of updates applied to the policy
 * @param task the task's name in a recipe
 * @param verifier description of the sender's rewards, for display; receivers use their own
 * @param createdMillis publication time in epoch milliseconds
 * @param groups group ids, in order
 */
record BatchHeader(
        String swarm,
        String run,
        String node,
        int round,
        String model,
        long policyVersion,
        String task,
        String verifier,
        long createdMillis,
        List<String> groups) {
    BatchHeader {
        groups = List.copyOf(groups);
    }

    /** Returns the name of the file that holds this batch. */
    OfferName name(PeerKey key) {
        return new OfferName(createdMillis, key.fingerprint(), node, round, groups.size());
    }
}
