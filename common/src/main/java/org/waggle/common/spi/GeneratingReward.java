package org.waggle.common.spi;

/** A mix-in for a reward that generates text with a model that it declares as a {@link Resource}. */
public interface GeneratingReward extends Reward {
    /** Returns whether it generates on the executors, rather than on a server. */
    boolean generatesLocally();
}
