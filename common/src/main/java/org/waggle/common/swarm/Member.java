package org.waggle.common.swarm;

/**
 * A swarm member: one node of one run.
 *
 * @param identity its signing key pair
 * @param node the node's name
 * @param run the run's name, for display
 * @param model description of the policy, for display
 * @param task the task's name in a recipe
 * @param verifier description of its rewards, for display
 */
public record Member(Identity identity, String node, String run, String model, String task, String verifier) {
    /** Returns the fingerprint of its public key. */
    String peer() {
        return identity.key().fingerprint();
    }
}
