package org.waggle.common.storage;

import com.google.common.base.Throwables;
import java.io.IOException;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.UnsupportedFileSystemException;
import org.apache.hadoop.util.VersionInfo;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.message.Term;

/** Opens Hadoop's file systems, and says what to install if one is missing. Spark ships none for object stores. */
final class Connectors {
    private Connectors() {}

    /**
     * Returns the thread's class loader, which has the jars of {@code --jars}, if it also has Waggle's own file
     * systems; else Waggle's.
     */
    static ClassLoader classLoader() {
        ClassLoader own = Connectors.class.getClassLoader();
        ClassLoader context = Thread.currentThread().getContextClassLoader();
        boolean includesOwn = Stream.iterate(context, Objects::nonNull, ClassLoader::getParent)
                .anyMatch(own::equals);
        return includesOwn ? context : own;
    }

    static FileSystem open(Path path, Configuration settings) {
        try {
            return path.getFileSystem(settings);
        } catch (IOException | RuntimeException | NoClassDefFoundError e) {
            String advice = isMissing(e)
                    ? " (%s)".formatted(advice(String.valueOf(path.toUri().getScheme())))
                    : "";
            throw new RunException(
                    FailureKind.INPUT,
                    "Cannot open the file system of %s: %s%s".formatted(Term.path(path), Storage.reason(e), advice),
                    e);
        }
    }

    private static boolean isMissing(Throwable failure) {
        return Throwables.getCausalChain(failure).stream()
                .anyMatch(cause -> cause instanceof UnsupportedFileSystemException
                        || cause instanceof ClassNotFoundException
                        || cause instanceof NoClassDefFoundError);
    }

    private static String advice(String scheme) {
        return switch (scheme) {
            case "s3", "s3n" -> "write s3a:// instead, and " + withPackage("hadoop-aws");
            case "s3a" -> withPackage("hadoop-aws");
            case "abfs", "abfss", "wasb", "wasbs" -> withPackage("hadoop-azure");
            case "gs" -> "start Spark with the jar of Google's gcs-connector";
            default -> "check the scheme, or start Spark with the jars of its Hadoop connector";
        };
    }

    private static String withPackage(String name) {
        return "start Spark with org.apache.hadoop:%s:%s and its dependencies, as spark-submit --packages does"
                .formatted(name, VersionInfo.getVersion());
    }
}
