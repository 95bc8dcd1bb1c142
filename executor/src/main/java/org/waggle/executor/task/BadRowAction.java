package org.waggle.executor.task;

/** The action for unusable rows. */
public enum BadRowAction {
    /** Skips and counts them. */
    DROP,
    /** Fails the command with an error that identifies the first one. */
    REFUSE
}
