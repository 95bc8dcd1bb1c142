package org.waggle.service.run;

import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;
import org.waggle.common.failure.InvalidValueException;
import org.waggle.common.failure.NoExec;
import org.waggle.common.failure.OneLine;
import org.waggle.common.failure.RunException;
import org.waggle.common.message.PythonWording;
import org.waggle.driver.spark.files.ClusterFailures;

/** Puts failures into words for Python, however Spark has wrapped them. */
public final class FailureMessages {
    private FailureMessages() {}

    /** Returns the message for a failure whose cause the user can fix. */
    public static Optional<String> known(Throwable failure) {
        return known(failure, PythonWording.DEFAULT::of);
    }

    static Optional<String> known(Throwable failure, UnaryOperator<String> wording) {
        return NoExec.explain(failure)
                .map(RunException::marked)
                .or(() -> causes(failure)
                        .filter(cause -> cause instanceof RunException || cause instanceof InvalidValueException)
                        .findFirst()
                        .map(cause -> cause instanceof RunException own
                                ? own.marked()
                                : ((InvalidValueException) cause).marked()))
                .or(
                        () -> causes(failure)
                                .filter(OutOfMemoryError.class::isInstance)
                                .findFirst()
                                .map(
                                        any ->
                                                "The JVM ran out of memory (restart with more spark.driver.memory or spark.executor.memory)"))
                .or(() -> ClusterFailures.explain(failure).map(RunException::marked))
                .map(wording);
    }

    /** Returns a message for any failure, and logs the stack trace of an unexpected one. */
    public static String of(Throwable failure, UnaryOperator<String> wording) {
        return known(failure, wording).orElseGet(() -> {
            LoggerFactory.getLogger(FailureMessages.class).error("Unexpected failure", failure);
            Throwable root = causes(failure).reduce(failure, (outer, inner) -> inner);
            return "Cannot continue: %s (the driver's log has the stack trace)".formatted(OneLine.of(root));
        });
    }

    private static Stream<Throwable> causes(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause);
    }
}
