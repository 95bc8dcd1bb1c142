package org.waggle.driver.spark.files;

import java.io.IOException;
import java.io.InputStream;
import java.lang.ref.WeakReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.apache.spark.SparkFiles;
import org.apache.spark.api.java.JavaSparkContext;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.OneLine;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Resource;
import org.waggle.common.spi.Resources.Declared;
import org.waggle.common.storage.FileBundle;
import org.waggle.common.storage.UserEnvironment;
import org.waggle.driver.spark.SparkSessions;
import org.waggle.executor.call.python.PythonCode;
import org.waggle.executor.host.hub.CacheUse;

/** Sends declared files through Spark's file server, which also serves executors that join later. */
final class FileShipping {
    private FileShipping() {}

    /**
     * Sends a file from the driver to the executors. For a large file or an installed program, sends only its location.
     *
     * @param stored the run's stored copy of the file, if it is Python code
     */
    static void ship(JavaSparkContext spark, Declared file, Optional<PythonCode> stored) {
        SentFiles.send(
                spark,
                file.value(),
                CacheUse.ofThread().orElseGet(FileShipping::whileSessionExists),
                () -> write(file, stored));
    }

    /** Outside a run or command, files are sent for a DataFrame, which may be computed at any later time. */
    private static BooleanSupplier whileSessionExists() {
        return SparkSessions.running()
                .map(WeakReference::new)
                .<BooleanSupplier>map(session -> () -> session.get() != null)
                .orElse(() -> true);
    }

    private static Optional<SentFile> write(Declared file, Optional<PythonCode> stored) {
        try {
            FileBundle bundle = stored.isPresent() ? stored.get().files(file.value()) : bundle(file);
            return bundle.writeNext(Path.of(SparkFiles.getRootDirectory(), "waggle-bundles"))
                    .map(archive -> new SentFile(archive.toFile(), ""));
        } catch (IOException e) {
            throw new RunException(
                    FailureKind.RESOURCE,
                    "Cannot send %s to executors: %s (%s)".formatted(file.value(), OneLine.of(e), file.key()),
                    e);
        }
    }

    private static FileBundle bundle(Declared file) throws IOException {
        String value = file.value();
        if (file.kind() == Resource.Kind.PYTHON || value.endsWith(".py")) {
            return PythonCode.read(value).files(value);
        }
        Path path = UserEnvironment.current().file(value).toPath().normalize();
        return new FileBundle(
                value,
                path,
                file.isProgram() && !isScript(path)
                        ? List.of()
                        : FileBundle.smallFiles(path).orElse(List.of()));
    }

    /**
     * Returns whether a program starts with {@code #!}. Only scripts can be sent: a binary, such as a virtual
     * environment's Python, does not work outside its installation.
     */
    private static boolean isScript(Path program) throws IOException {
        try (InputStream in = Files.newInputStream(program)) {
            return in.read() == '#' && in.read() == '!';
        }
    }
}
