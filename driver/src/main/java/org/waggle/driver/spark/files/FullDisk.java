package org.waggle.driver.spark.files;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.message.Term;

/**
 * Detects a full disk, Spark's or another, from exception messages. Spark sometimes keeps only the text of a task's
 * exception.
 */
public final class FullDisk {
    private static final String HDFS_QUOTA = "The DiskSpace quota of";

    /** The system's messages for {@code ENOSPC} and {@code EDQUOT}, and that of HDFS for its quota. */
    private static final List<String> SIGNS = List.of("No space left on device", "Disk quota exceeded", HDFS_QUOTA);

    private FullDisk() {}

    /**
     * Returns an error if a full disk caused the failure: Waggle's own, which names the file, or one about Spark's
     * disk.
     */
    public static Optional<RunException> explain(Throwable failure) {
        return causes(failure)
                .filter(cause -> cause instanceof RunException && hasSign(String.valueOf(cause.getMessage())))
                .map(RunException.class::cast)
                .filter(own -> own.kind() == FailureKind.RESOURCE)
                .findFirst()
                .or(() -> ofSpark(failure));
    }

    private static Stream<Throwable> causes(Throwable failure) {
        return Stream.iterate(failure, cause -> cause != null, Throwable::getCause);
    }

    private static boolean hasSign(String text) {
        return SIGNS.stream().anyMatch(text::contains);
    }

    private static Optional<RunException> ofSpark(Throwable failure) {
        return causes(failure)
                .flatMap(cause -> String.valueOf(cause.getMessage()).lines())
                .filter(FullDisk::hasSign)
                .findFirst()
                .map(line -> new RunException(
                        FailureKind.RESOURCE,
                        "Cannot continue: a disk is full, %s (free some space, or %s; then resume with %s)"
                                .formatted(line.strip(), remedy(line), Term.RESUME.of("train --resume")),
                        failure));
    }

    private static String remedy(String sign) {
        return sign.contains(HDFS_QUOTA)
                ? "have the quota raised"
                : "select another disk with %s=… or SPARK_LOCAL_DIRS".formatted(Term.CONF.of("spark.local.dir"));
    }
}
