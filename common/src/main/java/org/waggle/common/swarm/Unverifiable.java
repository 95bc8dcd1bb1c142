package org.waggle.common.swarm;

/** How to handle peers' problems that no local task can verify. */
public enum Unverifiable {
    /** Rejects unverifiable problems. */
    REFUSE,
    /** Accepts problems that cannot be verified. */
    ACCEPT
}
