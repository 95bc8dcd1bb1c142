package org.waggle.common.failure;

import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Recognizes that a native library was unpacked into a folder that is mounted {@code noexec}. */
public final class NoExec {
    /** The remedy if the JVM's temporary folder is mounted noexec. */
    public static final String TEMPORARY_REMEDY = remedy("java.io.tmpdir");

    /**
     * Matches the error of glibc's loader for a library on a noexec mount. The text is matched because libraries and
     * Spark wrap the error in many exception types, or keep only its message.
     */
    private static final Pattern SIGN =
            Pattern.compile("(?<!\\S)(/[^:\\n]*)/([^/:\\n]+): failed to map segment from shared object");

    private NoExec() {}

    /** Returns an error with a remedy, if any cause of the failure points to a {@code noexec} mount. */
    public static Optional<RunException> explain(Throwable failure) {
        return Symptoms.of(failure)
                .flatMap(text -> SIGN.matcher(text).results())
                .findFirst()
                .map(sign -> new RunException(
                        FailureKind.RESOURCE,
                        "Cannot load the native library %s: %s appears to be mounted noexec (%s)"
                                .formatted(sign.group(2), sign.group(1), remedy(property(sign))),
                        failure));
    }

    private static String property(MatchResult sign) {
        if (sign.group(2).startsWith("jna")) {
            return "jna.tmpdir";
        }
        return sign.group(1).matches(".*/(pytorch|tokenizers)/[^/]+") ? "DJL_CACHE_DIR" : "java.io.tmpdir";
    }

    private static String remedy(String property) {
        return "choose another folder with -D%s=DIR in JAVA_TOOL_OPTIONS, or in spark.executor.extraJavaOptions"
                .formatted(property);
    }
}
