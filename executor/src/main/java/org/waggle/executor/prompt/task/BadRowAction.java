package org.waggle.executor.prompt.task;

/** The action for unusable rows. */
public enum BadRowAction {
    /** Skips and counts unusable rows. */
    DROP,
    /** Fails the command with an error that identifies the first unusable row. */
    REFUSE
}
