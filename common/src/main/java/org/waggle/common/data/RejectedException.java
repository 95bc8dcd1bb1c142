package org.waggle.common.data;

/** Thrown when data shared by another node is rejected. Rejections are expected and counted, and never fail a run. */
public final class RejectedException extends Exception {
    private final Rejection reason;

    /** Creates a rejection with a human-readable detail. */
    public RejectedException(Rejection reason, String detail) {
        super(reason.label() + ": " + detail);
        this.reason = reason;
    }

    /** Throws a rejection unless the condition holds. */
    public static void unless(boolean condition, Rejection reason, String detail) throws RejectedException {
        if (!condition) {
            throw new RejectedException(reason, detail);
        }
    }

    /** Returns the reason for the rejection. */
    public Rejection reason() {
        return reason;
    }
}
