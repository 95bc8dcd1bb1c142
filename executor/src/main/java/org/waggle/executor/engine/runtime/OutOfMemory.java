package org.waggle.executor.engine.runtime;

import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.message.Term;

/**
 * Explains that libtorch ran out of memory, with advice in the terms of the user's interface. That is a recipe, unless
 * the work runs inside {@link #advising}.
 */
public final class OutOfMemory {
    private static final String RECIPE_ADVICE =
            "lower engine.slots or engine.micro-batch-tokens, as in " + Term.SET.of("engine.slots=8");
    private static final String SIZE = "([\\d.]+ \\w+)";
    private static final Pattern SIZES = Pattern.compile(
            "Tried to allocate %s\\..*total capacity of %s of which %s is free".formatted(SIZE, SIZE, SIZE));

    /**
     * The allocator calls NVML only to word its message about a lack of memory. Where that is forbidden, as on a MIG
     * slice, it fails an assertion instead (PyTorch issue 112377).
     */
    private static final Pattern ON_GPU =
            Pattern.compile("CUDA.* out of memory|_ALLOC_FAILED|NVML_SUCCESS == .*CUDACachingAllocator");

    private static final Pattern ON_HOST = Pattern.compile("allocate memory|out of memory");

    private OutOfMemory() {}

    /** Marks a failure that has its final advice. */
    private static final class Advised extends RuntimeException {
        Advised(Throwable cause) {
            super(cause);
        }
    }

    /** Returns the error to show a recipe's user, if libtorch's lack of memory caused the failure. */
    public static Optional<RunException> explain(Throwable failure) {
        return message(failure, RECIPE_ADVICE).map(text -> new RunException(FailureKind.RESOURCE, text, failure));
    }

    /**
     * Runs work whose memory other settings than a recipe's {@code engine} keys control. If calls are nested, as for a
     * judge inside a command, the innermost advice applies.
     */
    public static <R> R advising(String advice, Supplier<R> work) {
        try {
            return work.get();
        } catch (RuntimeException e) {
            boolean isAdvised = Stream.<Throwable>iterate(e, Objects::nonNull, Throwable::getCause)
                    .anyMatch(Advised.class::isInstance);
            Optional<String> message = isAdvised ? Optional.empty() : message(e, advice);
            throw message.isEmpty() ? e : new RunException(FailureKind.RESOURCE, message.get(), new Advised(e));
        }
    }

    /** Returns whether a {@link CudaErrors#reason} is a lack of GPU memory or host memory. */
    public static boolean isReason(String reason) {
        return ON_GPU.matcher(reason).find() || ON_HOST.matcher(reason).find();
    }

    private static Optional<String> message(Throwable failure, String advice) {
        if (!CudaErrors.isOfLibtorch(failure)) {
            return Optional.empty();
        }
        String reason = CudaErrors.reason(failure);
        if (ON_GPU.matcher(reason).find()) {
            return Optional.of(
                    "Cannot continue: the GPU is out of memory%s (%s; nvidia-smi shows if other processes use it)"
                            .formatted(sizes(reason), advice));
        }
        return ON_HOST.matcher(reason).find()
                ? Optional.of("Cannot continue: libtorch is out of host memory (%s; or add off-heap memory)"
                        .formatted(advice))
                : Optional.empty();
    }

    private static String sizes(String reason) {
        Matcher sizes = SIZES.matcher(reason);
        return sizes.find()
                ? ", with %s of %s free and %s more needed".formatted(sizes.group(3), sizes.group(2), sizes.group(1))
                : "";
    }
}
