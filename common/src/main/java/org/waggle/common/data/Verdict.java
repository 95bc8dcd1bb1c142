package org.waggle.common.data;

/** The result of verifying that a peer's problem belongs to a task. */
public sealed interface Verdict {
    /**
     * The problem is in the task's training set.
     *
     * @param own the local version of the problem, to use instead of the peer's
     */
    record Sound(Problem own) implements Verdict {}

    /**
     * The problem is rejected.
     *
     * @param reason {@link Rejection#WRONG}, {@link Rejection#HELD_OUT} or {@link Rejection#UNVERIFIABLE}
     * @param detail human-readable explanation
     */
    record Refused(Rejection reason, String detail) implements Verdict {}
}
