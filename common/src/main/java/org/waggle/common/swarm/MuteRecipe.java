package org.waggle.common.swarm;

import java.io.Serializable;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;

/**
 * Settings for muting (temporarily ignoring) a peer. A peer's benefit is the change in the node's own mean reward after
 * a round that trained on the peer's groups.
 *
 * @param after number of rejected groups and files (with none usable), or of benefit measurements, required for muting
 * @param benefit highest mean benefit that mutes a peer
 * @param rounds mute duration
 */
@Doc("Temporarily ignores peers whose data is all rejected or does not improve the reward.")
public record MuteRecipe(
        @Default("20")
        @Doc("Number of unusable groups or files, or of benefit measurements, before a peer can be muted, >= 1.")
        int after,

        @Default("-1e300")
        @Doc("Mutes a peer whose mean benefit is at most this; -1e300 disables it. Benefit is the change in the"
                + " node's own mean reward after a round that trained on the peer's groups.")
        double benefit,

        @Default("50") @Doc("Mute duration in rounds, >= 1.")
        int rounds)
        implements Serializable {
    public MuteRecipe {
        Check.that(after >= 1, "after", after, "must be >= 1");
        Check.that(rounds >= 1, "rounds", rounds, "must be >= 1");
    }
}
