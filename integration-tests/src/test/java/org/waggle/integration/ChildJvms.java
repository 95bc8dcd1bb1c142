package org.waggle.integration;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Starts the JVMs of tests quickly. They live for seconds, so loading classes is most of their work. If
 * {@code ./waggle} has been built, its class data archive halves that.
 */
final class ChildJvms {
    private static final Path LAUNCHER = Path.of("../.waggle").toAbsolutePath().normalize();
    private static final Path ARCHIVE = LAUNCHER.resolve("classes.jsa");

    static {
        // A worker starts no executor without this folder, although the class path comes from here.
        try {
            Files.createDirectories(Path.of(Objects.requireNonNull(System.getenv("SPARK_HOME")), "jars"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private ChildJvms() {}

    /** A JVM ignores an archive that is missing or does not match. */
    static List<String> options() {
        return List.of(
                "-XX:+UseSerialGC",
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:-BytecodeVerificationRemote",
                "-XX:TieredStopAtLevel=1",
                "-XX:SharedArchiveFile=" + ARCHIVE,
                "-Xlog:cds*=off");
    }

    /** Returns the class path of this JVM, behind the archived jars. */
    static String classPath() {
        return Stream.concat(archived().stream(), entries(System.getProperty("java.class.path")).stream())
                .distinct()
                .collect(Collectors.joining(File.pathSeparator));
    }

    /** Returns the command line options that apply both to executors, with further options of their JVMs. */
    static List<String> ofExecutors(String... more) {
        String options = Stream.concat(options().stream(), Stream.of(more)).collect(Collectors.joining(" "));
        return List.of(
                "--conf",
                "spark.executor.extraJavaOptions=" + options,
                "--conf",
                "spark.executor.extraClassPath=" + classPath());
    }

    /** Empty if the library versions may have changed since the launcher was built. */
    private static List<String> archived() {
        Path jars = LAUNCHER.resolve("classpath/archived");
        try {
            boolean isCurrent = jars.toFile().lastModified() > new File("../pom.xml").lastModified();
            return isCurrent ? entries(Files.readString(jars)) : List.of();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<String> entries(String classPath) {
        return List.of(classPath.split(File.pathSeparator));
    }
}
