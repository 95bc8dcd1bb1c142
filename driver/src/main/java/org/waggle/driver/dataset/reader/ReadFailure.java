package org.waggle.driver.dataset.reader;

import com.google.common.base.Throwables;
import java.io.EOFException;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.apache.hadoop.fs.Path;
import org.apache.spark.SparkThrowable;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Storage;
import org.waggle.driver.spark.files.ClusterFailures;
import org.waggle.executor.prompt.task.Table;

/** Translates errors about unreadable files into user-facing input errors. */
public final class ReadFailure {
    /** Matches the Spark error conditions caused by the user's files or columns. */
    private static final Pattern OF_FILES = Pattern.compile(
            "(FAILED_READ_FILE|CANNOT_READ_FILE_FOOTER|UNABLE_TO_INFER_SCHEMA|MALFORMED|PATH_NOT_FOUND|AMBIGUOUS|DUPLICATED|COLUMN_ALREADY_EXISTS|UNSUPPORTED|PARQUET_TYPE).*"
                    // Spark 3.5's names for FAILED_READ_FILE.
                    + "|_LEGACY_ERROR_TEMP_(2055|2062|2063|2064)");

    private static final Pattern FRAME = Pattern.compile("^\\[[A-Z_.]+] | SQLSTATE: .*$");

    private ReadFailure() {}

    /**
     * Returns the exception to throw in place of Spark's.
     *
     * @param path the data path as the user gave it
     * @param failure Spark's exception, which may be an undeclared checked one
     */
    public static RuntimeException of(String path, Exception failure) {
        Optional<RunException> ofCluster = ClusterFailures.explain(failure);
        if (ofCluster.isPresent()) {
            return ofCluster.get();
        }
        for (Throwable cause : Throwables.getCausalChain(failure)) {
            if (cause instanceof RunException run) {
                return run;
            }
            if (OF_FILES.matcher(condition(cause)).matches()) {
                return new RunException(
                        FailureKind.INPUT,
                        "Cannot read %s: %s".formatted(Table.described(path), errorMessage(cause)),
                        failure);
            }
        }
        return failure instanceof RuntimeException runtime ? runtime : new IllegalStateException(failure);
    }

    /** Does work that reads the data at a path with Spark, and translates its failure as {@link #of} does. */
    public static <T> T translating(String path, Supplier<T> work) {
        try {
            return work.get();
        } catch (Exception e) {
            // Scala does not declare its checked exceptions.
            throw of(path, e);
        }
    }

    /** Returns the error for a file that was read without Spark. */
    public static RunException unreadable(Path file, Exception e) {
        String reason = e instanceof EOFException ? "it ends too early (is the file truncated?)" : e.getMessage();
        return new RunException(FailureKind.INPUT, "Cannot read data %s: %s".formatted(Storage.shown(file), reason), e);
    }

    /** Returns the name of Spark's error condition, or an empty string. */
    @SuppressWarnings("deprecation") // Spark 3.5 lacks getCondition.
    public static String condition(Throwable failure) {
        return failure instanceof SparkThrowable spark ? Objects.toString(spark.getErrorClass(), "") : "";
    }

    /** Returns the first line of Spark's message, without the error class and SQLSTATE. */
    public static String errorMessage(Throwable cause) {
        String message = String.valueOf(cause.getMessage())
                .lines()
                .filter(Predicate.not(String::isBlank))
                .findFirst()
                .orElse("");
        return FRAME.matcher(message).replaceAll("");
    }
}
