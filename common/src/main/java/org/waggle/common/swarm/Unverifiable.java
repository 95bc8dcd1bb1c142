package org.waggle.common.swarm;

/** How to handle peers' problems that no local task can verify. */
public enum Unverifiable {
    /** Rejects them. */
    REFUSE,
    /** Accepts them unverified. */
    ACCEPT
}
