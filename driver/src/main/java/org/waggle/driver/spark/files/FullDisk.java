package org.waggle.driver.spark.files;

import com.google.common.base.Throwables;
import java.util.Optional;
import java.util.regex.Pattern;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.failure.Symptoms;
import org.waggle.common.message.Term;

/** Detects a full disk, Spark's or another, from a failure's symptoms. */
public final class FullDisk {
    private static final String HDFS_QUOTA = "The DiskSpace quota of";

    /** The system's messages for {@code ENOSPC} and {@code EDQUOT}. */
    private static final String OF_SYSTEM = "(?:No space left on device|Disk quota exceeded)";

    private static final Pattern WORDS = Pattern.compile(OF_SYSTEM + "|" + HDFS_QUOTA);

    /** A failed write says it after the file's name, if any. Spark reports a failed spill as a lack of memory. */
    private static final Pattern FAILED_WRITE = Pattern.compile(String.join(
            "|",
            "(?:(?:IO|FileNotFound|FileSystem|ExitCode)Exception|ENOSPC|IO Error):.*[ (]" + OF_SYSTEM + "\\)?$",
            "calling spill\\(\\).*" + OF_SYSTEM,
            "Exception\\)?: " + HDFS_QUOTA));

    private FullDisk() {}

    /**
     * Returns an error if a write of Waggle or Spark failed on a full disk: Waggle's own, which names the file, or one
     * about Spark's disk.
     */
    public static Optional<RunException> explain(Throwable failure) {
        return Symptoms.of(failure)
                .flatMap(String::lines)
                .filter(FAILED_WRITE.asPredicate())
                .findFirst()
                .map(line -> own(failure).orElseGet(() -> ofSpark(line, failure)));
    }

    private static Optional<RunException> own(Throwable failure) {
        return Throwables.getCausalChain(failure).stream()
                .filter(RunException.class::isInstance)
                .map(RunException.class::cast)
                .filter(own -> own.kind() == FailureKind.RESOURCE
                        && WORDS.matcher(own.marked()).find())
                .findFirst();
    }

    private static RunException ofSpark(String line, Throwable failure) {
        return new RunException(
                FailureKind.RESOURCE,
                "Cannot continue: a disk is full, %s (free some space, or %s; then resume with %s)"
                        .formatted(
                                line.strip().replaceFirst("^[\\w.$]+: ", ""),
                                remedy(line),
                                Term.RESUME.of("train --resume")),
                failure);
    }

    private static String remedy(String sign) {
        return sign.contains(HDFS_QUOTA)
                ? "have the quota raised"
                : "select another disk with %s=… or SPARK_LOCAL_DIRS".formatted(Term.CONF.of("spark.local.dir"));
    }
}
