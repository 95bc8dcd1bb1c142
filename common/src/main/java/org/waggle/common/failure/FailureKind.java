package org.waggle.common.failure;

/** The category of a failure, which determines the exit code. */
public enum FailureKind {
    /** The user's command, recipe, data or component is invalid. */
    INPUT(2),
    /** Training produced NaN or infinity. */
    NUMERIC(3),
    /** The cluster or machine lacks something: memory, disk, a native library. */
    RESOURCE(4),
    /** Another driver holds the run folder. */
    FENCED(5),
    /** Executors were lost with all replicas of some state; the run can resume from its checkpoint. */
    LOST(6),
    /** A defect in Waggle. */
    INTERNAL(70),
    /** SIGTERM stopped the run; it can resume from its checkpoint. */
    STOPPED(143);

    private final int exitCode;

    FailureKind(int exitCode) {
        this.exitCode = exitCode;
    }

    /** Exit code of the process. */
    public int exitCode() {
        return exitCode;
    }
}
