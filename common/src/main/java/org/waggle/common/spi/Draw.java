package org.waggle.common.spi;

import java.io.Serializable;
import java.util.List;
import org.waggle.common.data.GroupSummary;

/**
 * Chooses which of its peers' groups a swarm node trains on. Groups are never split, and are always scored by the
 * receiver's own rewards. The receiver examines the offered groups in a seeded uniform order, without replacement, and
 * stops once it has enough. A filter such as "varying rewards only" thus samples uniformly from all groups that pass
 * it, at a cost proportional to the number examined.
 */
public interface Draw extends Component {
    /**
     * The split of a round between a node's own groups and its peers'.
     *
     * @param local groups that the node samples itself, at least 1
     * @param external groups requested from peers, at least 0
     */
    record Shares(int local, int external) implements Serializable {}

    /**
     * A completed round.
     *
     * @param ownReward mean reward of the node's own completions
     * @param external groups requested from peers
     */
    record Round(double ownReward, int external) implements Serializable {}

    /**
     * Returns the examined groups to train on. Called after each group until there are enough.
     *
     * @param examined groups in order of examination, with the receiver's rewards
     * @param external number of groups requested
     * @return at most {@code external} of them
     */
    List<GroupSummary> taken(List<GroupSummary> examined, int external);

    /**
     * Returns whether this rule must examine every group that peers offer. Its cost then grows with the number of
     * peers.
     */
    default boolean looksAtAll() {
        return false;
    }

    /**
     * Returns this round's split between local and external groups.
     *
     * @param recipe the split set in the recipe
     * @param rounds the node's earlier rounds in this phase
     */
    default Shares shares(Shares recipe, List<Round> rounds) {
        return recipe;
    }
}
