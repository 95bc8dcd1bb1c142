package org.waggle.executor.call.guard;

import java.util.Optional;
import org.waggle.common.message.Term;

/** Advice for code that refers to a class, method or field that the class path lacks. */
public final class MissingCode {
    private MissingCode() {}

    /** Returns advice for a failure caused by a missing or incompatible class; empty for any other failure. */
    public static Optional<String> advice(Throwable failure) {
        boolean isMissing = failure instanceof ClassNotFoundException
                || failure.getCause() instanceof ClassNotFoundException
                || failure instanceof IncompatibleClassChangeError;
        if (!isMissing) {
            return Optional.empty();
        }
        boolean isWaggles =
                String.valueOf(failure.getMessage()).replace('/', '.').contains("org.waggle.");
        return Optional.of(
                isWaggles
                        ? "every JVM needs the same Waggle jar; if your own jar was built for another version, rebuild it"
                        : "a library is missing or has another version: add the right jar with " + Term.JARS.of());
    }
}
