package org.waggle.common.swarm;

/** A job's swarm settings: the shared folder's location, and which peer data to accept. */
public interface SwarmRules {
    /** Returns the shared folder, on any Hadoop file system; the same for all jobs of the swarm. */
    String path();

    /** Name of the swarm: a folder below {@link #path}. */
    String swarm();

    /** Returns the trusted peers. */
    TrustRecipe trust();

    /** Returns the maximum age of a peer's group, in seconds since publication. */
    int stalenessSeconds();

    /** Returns how to handle problems that can't be verified. */
    Unverifiable unverifiable();

    /** Returns the limits on peers' files. */
    PeerLimits limits();

    /** Returns the settings for temporarily ignoring a peer. */
    MuteRecipe mute();

    /** Returns whether completions must carry their total log-probability under the sender's policy. */
    boolean needsLogp();

    /** Returns the folder of a run whose recorded draws are replayed; empty for a live exchange. */
    String replay();
}
