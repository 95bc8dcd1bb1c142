package org.waggle.driver.train.recovery;

import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;

/** A lack of memory that kills an executor. Spark then fails the job for the blocks that died with it. */
enum MemoryShortage {
    /** Spark's executors exit with code 52 after an {@code OutOfMemoryError}. */
    HEAP(
            "(code|status):? 52\\b|OutOfMemoryError: (Java heap|GC overhead)",
            "an executor ran out of heap memory",
            "raise spark.executor.memory or add executors"),
    CONTAINER(
            "OOMKilled|exceeding (physical |virtual )?memory limits",
            "an executor exceeded its container's memory",
            "raise spark.executor.memoryOverhead or lower engine.slots");

    private final Pattern sign;
    private final String cause;
    private final String remedy;

    MemoryShortage(String sign, String cause, String remedy) {
        this.sign = Pattern.compile(sign);
        this.cause = cause;
        this.remedy = remedy;
    }

    /** Recognizes a shortage in the reason for which Spark removed an executor or failed a task. */
    static Optional<MemoryShortage> in(String reason) {
        return Stream.of(values())
                .filter(shortage -> shortage.sign.matcher(reason).find())
                .findFirst();
    }

    /** Returns the cause and its remedy, for a warning. */
    String text() {
        return cause + "; " + remedy;
    }

    /** Returns the error that ends a run. Unlike other lost state, resuming unchanged would not help. */
    RunException explain(Exception failure, ResumeHint resume) {
        return new RunException(
                FailureKind.RESOURCE,
                "Cannot continue: %s (%s, and resume with: %s)".formatted(cause, remedy, resume.marked()),
                failure);
    }
}
