package org.waggle.driver.spark.files;

import java.io.File;
import java.util.Optional;
import java.util.regex.Pattern;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.failure.Symptoms;
import org.waggle.common.message.Term;
import org.waggle.executor.engine.runtime.CudaErrors;
import org.waggle.executor.engine.runtime.OutOfMemory;

/**
 * Recognizes Spark failures that are caused by the cluster's setup. Often only the message of a task's exception is
 * available, because Spark discards the rest.
 */
public final class ClusterFailures {
    private static final Pattern MISSING = Pattern.compile("File file:(/.*?) does not exist");
    private static final Pattern UNREGISTERED = Pattern.compile("Class is not registered: (\\S+)");
    private static final Pattern OVERFLOW = Pattern.compile("Kryo serialization failed: (Buffer overflow)");

    private ClusterFailures() {}

    /**
     * Returns an error that explains what to change, if the cluster's setup caused the failure. Call this on the
     * driver.
     */
    public static Optional<RunException> explain(Throwable failure) {
        return FullDisk.explain(failure)
                .or(() -> OutOfMemory.explain(failure))
                .or(() -> CudaErrors.explain(failure))
                .or(() -> misconfigured(failure));
    }

    private static Optional<RunException> misconfigured(Throwable failure) {
        return find(MISSING, failure)
                .filter(file -> new File(file).exists())
                .map(file -> "Cannot read %s: it exists only on the driver (%s)"
                        .formatted(Term.path(file), SharedPaths.REMEDY))
                .or(() -> find(UNREGISTERED, failure)
                        .map(type ->
                                "Cannot serialize %s: the session requires Kryo registration (restart it with spark.kryo.registrationRequired=false, or add org.waggle.driver.spark.KryoTypes to spark.kryo.registrator)"
                                        .formatted(type)))
                .or(
                        () -> find(OVERFLOW, failure)
                                .map(
                                        any ->
                                                "Cannot serialize a task's result: it exceeds Kryo's buffer (restart the session with a larger spark.kryoserializer.buffer.max)"))
                .map(message -> new RunException(FailureKind.INPUT, message, failure));
    }

    private static Optional<String> find(Pattern pattern, Throwable failure) {
        return Symptoms.of(failure)
                .flatMap(text -> pattern.matcher(text).results())
                .map(match -> match.group(1))
                .findFirst();
    }
}
