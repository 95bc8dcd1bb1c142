package org.waggle.common.recipe;

/** The action to take when a reward fails on a completion. */
public enum FailedReward {
    /** The run ends with a message that names reward and completion. */
    STOP,
    /** The completion gets no reward and is not trained on; the rollouts table and metrics record this. */
    DROP
}
