package org.waggle.executor.rollout.vllm;

import java.util.Collection;
import java.util.Optional;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;

/** Attached as the cause of a failure to signal that no inference server is usable. */
public final class NoServerException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private NoServerException() {}

    static RunException of(Collection<String> reasons) {
        return new RunException(
                FailureKind.RESOURCE,
                "Cannot sample: no vLLM server is usable\n  " + String.join("\n  ", reasons),
                new NoServerException());
    }

    /** Searches a cause chain, such as that of a Spark exception, for the failure that this exception marks. */
    public static Optional<RunException> in(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof RunException known && known.getCause() instanceof NoServerException) {
                return Optional.of(known);
            }
        }
        return Optional.empty();
    }
}
