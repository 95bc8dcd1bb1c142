package org.waggle.remote;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.util.List;
import java.util.stream.Stream;

/** A script of {@code src/test/python} that listens on loopback and prints its port. */
public record PythonServer(Process process, String url) implements AutoCloseable {
    /** Returns the command of a script, with the interpreter of {@code -Dwaggle.servers}. */
    public static List<String> command(String script, String... arguments) {
        return Stream.concat(
                        Stream.of(System.getProperty("waggle.servers", "python3"), "src/test/python/" + script),
                        Stream.of(arguments))
                .toList();
    }

    public static PythonServer start(String script, String... arguments) throws IOException {
        Process process = new ProcessBuilder(command(script, arguments))
                .redirectError(Redirect.INHERIT)
                .start();
        String port = process.inputReader(UTF_8).readLine();
        assertThat(port)
                .as("port of %s (-Dwaggle.servers names a Python with mcp and openenv)", script)
                .isNotNull();
        return new PythonServer(process, "http://127.0.0.1:" + port);
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
