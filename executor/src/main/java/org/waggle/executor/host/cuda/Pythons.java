package org.waggle.executor.host.cuda;

import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.CodeSource;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.UserEnvironment;
import org.waggle.executor.host.hub.HubEnvironment;

/** The Python interpreters whose packages this process may use. */
public final class Pythons {
    private static final Pattern INSTALLED = Pattern.compile("(.+)/lib(?:64)?/python[\\w.]+/site-packages/.+");

    /** Generous, because an environment on a network file system can be slow the first time. */
    private static final int TIMEOUT_SECONDS = 120;

    private Pythons() {}

    /** Returns the paths of the interpreters: this process's own, the Spark application's, then the PATH's. */
    public static List<String> all() {
        Stream<String> hosted = ServiceLoader.load(PythonHost.class, PythonHost.class.getClassLoader()).stream()
                .flatMap(host -> host.get().interpreters().stream());
        return existing(Stream.of(own().stream(), hosted, Stream.of("python3")).flatMap(names -> names));
    }

    /** Returns the configured interpreters, then those of the environments in which pip installed Waggle and Spark. */
    public static List<String> own() {
        Stream<String> installed = Stream.of(jar(), Optional.ofNullable(System.getenv("SPARK_HOME")))
                .flatMap(Optional::stream)
                .map(INSTALLED::matcher)
                .filter(Matcher::matches)
                .map(path -> path.group(1) + "/bin/python3");
        return existing(Stream.concat(HubEnvironment.current().pythons(), installed));
    }

    private static Optional<String> jar() {
        return Optional.ofNullable(Pythons.class.getProtectionDomain().getCodeSource())
                .map(CodeSource::getLocation)
                // In a URL's path, unlike in a form, a plus sign stands for itself.
                .map(url -> URLDecoder.decode(url.getPath().replace("+", "%2B"), StandardCharsets.UTF_8));
    }

    private static List<String> existing(Stream<String> names) {
        return names.flatMap(name -> HubEnvironment.current().program(name).stream())
                .map(program -> Path.of(program).toAbsolutePath().toString())
                .distinct()
                .toList();
    }

    /** Runs a short command and returns its standard output; empty if it cannot start, fails or hangs. */
    public static Optional<String> output(String... command) {
        try {
            Path file = Files.createTempFile("waggle-python-", ".txt");
            try {
                ProcessBuilder builder = UserEnvironment.current().process(command);
                builder.redirectOutput(file.toFile()).redirectError(ProcessBuilder.Redirect.DISCARD);
                return succeeds(builder.start()) ? Optional.of(Files.readString(file)) : Optional.empty();
            } finally {
                Files.deleteIfExists(file);
            }
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private static boolean succeeds(Process process) throws IOException {
        try {
            process.getOutputStream().close();
            return process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS) && process.exitValue() == 0;
        } catch (InterruptedException e) {
            // Answering "not found" would leave this JVM on the CPU for good.
            throw RunException.interrupted(FailureKind.STOPPED, "Stopped while waiting for Python", e);
        } finally {
            process.destroyForcibly();
        }
    }
}
