package org.waggle.driver.spark.files;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ref.WeakReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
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
import org.waggle.driver.spark.EveryExecutor;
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
     * @throws RunException if an executor lacks files that the code globs and that are too large to send
     */
    static void ship(JavaSparkContext spark, Declared file, Optional<PythonCode> stored) {
        List<Path> unsent = new ArrayList<>();
        SentFiles.send(
                spark,
                file.value(),
                CacheUse.ofThread().orElseGet(FileShipping::whileSessionExists),
                () -> write(file, stored, unsent));
        if (!unsent.isEmpty()) {
            requireOnExecutors(spark, file, unsent.stream().map(Path::toString).toList());
        }
    }

    /** A file counts at the driver's path, or in the working folder, where --files and --archives put it. */
    private static void requireOnExecutors(JavaSparkContext spark, Declared code, List<String> paths) {
        String working = UserEnvironment.current().file("").getPath() + "/";
        for (EveryExecutor.Answer<String> missing : EveryExecutor.runOnEach(
                spark,
                () -> paths.stream()
                        .filter(path -> !new File(path).exists()
                                && !(path.startsWith(working) && new File(path.substring(working.length())).exists()))
                        .findFirst()
                        .orElse(""))) {
            if (!missing.value().isEmpty()) {
                throw RunException.input(
                        "Cannot use %s: a glob in its code matches %s, which %s cannot access, and more than %d MiB or %d files are not sent (put the files at the same path on every machine, or move away those that the code does not read)",
                        code.key(),
                        missing.value(),
                        missing.displayName(),
                        FileBundle.MAX_BYTES >> 20,
                        FileBundle.MAX_FILES);
            }
        }
    }

    /** Outside a run or command, files are sent for a DataFrame, which may be computed at any later time. */
    private static BooleanSupplier whileSessionExists() {
        return SparkSessions.running()
                .map(WeakReference::new)
                .<BooleanSupplier>map(session -> () -> session.get() != null)
                .orElse(() -> true);
    }

    private static Optional<SentFile> write(Declared file, Optional<PythonCode> stored, List<Path> unsent) {
        try {
            FileBundle bundle = stored.isPresent() ? stored.get().files(file.value()) : bundle(file);
            unsent.addAll(bundle.unsent());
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
