package org.waggle.driver.files;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;

/**
 * Detects a full disk, Spark's or another, from exception messages. Spark sometimes keeps only the text of a task's
 * exception.
 */
final class FullDisk {
    /** The system's messages for {@code ENOSPC} and {@code EDQUOT}. */
    private static final List<String> SIGNS = List.of("No space left on device", "Disk quota exceeded");

    private FullDisk() {}

    /** Returns an error with a remedy, if a full disk caused the failure. */
    static Optional<RunException> explain(Throwable failure) {
        return Stream.iterate(failure, cause -> cause != null, Throwable::getCause)
                .flatMap(cause -> String.valueOf(cause.getMessage()).lines())
                .filter(line -> SIGNS.stream().anyMatch(line::contains))
                .findFirst()
                .map(line -> new RunException(
                        FailureKind.RESOURCE,
                        "Cannot continue: a disk is full, %s (free some space, or select another disk with --conf spark.local.dir=… or SPARK_LOCAL_DIRS; then resume with train --resume)"
                                .formatted(line.strip()),
                        failure));
    }
}
