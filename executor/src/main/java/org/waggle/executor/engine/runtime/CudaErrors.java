package org.waggle.executor.engine.runtime;

import ai.djl.engine.EngineException;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;

/** Explains the errors that libtorch raises when its build, the NVIDIA driver and the GPU do not fit together. */
public final class CudaErrors {
    private static final String RAISED = "RuntimeError: ";

    private CudaErrors() {}

    /** Returns the root cause in one line, without TorchScript's traceback and CUDA's debugging advice. */
    public static String reason(Throwable failure) {
        if (failure.getCause() != null) {
            return reason(failure.getCause());
        }
        String message = failure.getMessage() == null ? "" : failure.getMessage();
        int raised = message.lastIndexOf(RAISED);
        return message.substring(raised < 0 ? 0 : raised + RAISED.length())
                .strip()
                .lines()
                .findFirst()
                .orElse(failure.getClass().getName());
    }

    /**
     * Returns advice if the error message indicates a faulty CUDA or libtorch installation; empty for any other error.
     */
    public static Optional<String> remedy(String reason) {
        if (mentions(reason, "no kernel image", "invalid device function")) {
            return Optional.of(
                    "this libtorch has no kernels for the GPU; run waggle install-gpu, and unset any PYTORCH_LIBRARY_PATH");
        }
        if (mentions(
                reason,
                "driver version is insufficient",
                "driver on your system is too old",
                "unsupported toolchain")) {
            return Optional.of("update the NVIDIA driver on that host");
        }
        if (mentions(reason, "CUBLAS_WORKSPACE_CONFIG")) {
            return Optional.of("unset CUBLAS_WORKSPACE_CONFIG, or set engine.deterministic: false");
        }
        if (mentions(reason, "CUBLAS_STATUS_NOT_SUPPORTED") && mentions(reason, "CUDA_R_16BF")) {
            return Optional.of("this GPU cannot multiply in bfloat16; set the precision to float32");
        }
        if (mentions(reason, "CUDA driver error: operation not supported")) {
            return Optional.of("a virtual GPU may need PYTORCH_CUDA_ALLOC_CONF=expandable_segments:False");
        }
        return mentions(reason, "busy or unavailable")
                ? Optional.of("another process may hold the GPU exclusively; check nvidia-smi")
                : Optional.empty();
    }

    /** Returns the error to show the user, if libtorch failed because it cannot use the GPU. */
    public static Optional<RunException> explain(Throwable failure) {
        Optional<String> advice = isFatal(failure)
                ? Optional.of("continue in a new process; if it happens again, run waggle doctor")
                : remedy(reason(failure)).filter(any -> isOfLibtorch(failure));
        return advice.map(text -> new RunException(
                FailureKind.RESOURCE, "Cannot use the GPU: %s (%s)".formatted(reason(failure), text), failure));
    }

    static boolean isOfLibtorch(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .anyMatch(EngineException.class::isInstance);
    }

    /** Returns whether libtorch failed with an error after which every CUDA call of this process fails. */
    public static boolean isFatal(Throwable failure) {
        // libtorch reports CUDA's error codes only as their texts.
        return isOfLibtorch(failure)
                && mentions(
                        reason(failure),
                        "an illegal memory access",
                        "an illegal instruction",
                        "misaligned address",
                        "device-side assert triggered",
                        "unspecified launch failure",
                        "launch timed out",
                        "hardware stack error",
                        "invalid program counter",
                        "not supported on global/shared address space",
                        "uncorrectable ECC error",
                        "uncorrectable NVLink error");
    }

    private static boolean mentions(String reason, String... phrases) {
        return Stream.of(phrases).anyMatch(reason::contains);
    }
}
