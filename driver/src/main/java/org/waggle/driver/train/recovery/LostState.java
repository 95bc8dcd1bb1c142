package org.waggle.driver.train.recovery;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.failure.Symptoms;
import org.waggle.driver.spark.state.LostStateException;

/** Detects that Spark has lost state permanently: all replicas of a block, or a shuffle that cannot be recomputed. */
public final class LostState {
    private static final String MISSING_BLOCK = "CHECKPOINT_RDD_BLOCK_ID_NOT_FOUND";

    /** The same failure in Spark 3.5, which has no name for it. */
    private static final String UNNAMED_MISSING_BLOCK = "Checkpoint block";

    /** Substrings of Spark's error messages. Error condition names are stable across Spark versions. */
    private static final List<String> SIGNS = List.of(
            MISSING_BLOCK,
            UNNAMED_MISSING_BLOCK,
            LostStateException.class.getSimpleName(),
            "BlockNotFoundException",
            "Failed to get broadcast_",
            "MetadataFetchFailedException",
            "FetchFailed",
            "ExecutorLostFailure",
            "ExecutorDeadException",
            "Master removed our application");

    private LostState() {}

    /** Wraps a lost-state failure in an exception that explains how to resume. */
    static RunException explain(Exception failure, String sign, ResumeHint resume) {
        return new RunException(
                FailureKind.LOST,
                "Lost state: Spark aborted the job after losing executors, %s (resume from the last checkpoint with: %s)"
                        .formatted(sign, resume.marked()),
                failure);
    }

    /** Returns the part of Spark's message that indicates lost state, or empty for any other failure. */
    public static Optional<String> sign(Throwable failure) {
        if (RunException.in(failure).isPresent()) {
            return Optional.empty();
        }
        return Symptoms.of(failure)
                .flatMap(text -> SIGNS.stream().filter(text::contains).limit(1))
                .reduce((outer, inner) -> inner);
    }

    /** Returns the part of a task's error, with its class name, that says it found no replica of a shard. */
    static Optional<String> missingBlock(String error) {
        return Stream.of(MISSING_BLOCK, UNNAMED_MISSING_BLOCK)
                .filter(Symptoms.in(error)::contains)
                .findFirst();
    }
}
