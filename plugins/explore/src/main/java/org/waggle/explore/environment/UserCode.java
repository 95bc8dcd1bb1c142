package org.waggle.explore.environment;

import java.util.function.Supplier;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.OneLine;
import org.waggle.common.failure.RunException;

/** Attributes exceptions to the user's Java class. */
public final class UserCode {
    private UserCode() {}

    /**
     * Returns the result of a call.
     *
     * @throws RunException of kind {@link FailureKind#INPUT} that names the class, if the call throws
     */
    public static <T> T call(String className, Supplier<T> call) {
        try {
            return call.get();
        } catch (RunException e) {
            throw e;
        } catch (RuntimeException e) {
            throw new RunException(FailureKind.INPUT, "The class %s failed: %s".formatted(className, OneLine.of(e)), e);
        }
    }
}
