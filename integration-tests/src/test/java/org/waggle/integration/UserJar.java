package org.waggle.integration;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;

/**
 * Builds a jar as a user would, with the JDK's tools and Waggle on the class path.
 *
 * @param contents the folder that becomes the jar
 */
record UserJar(Path contents) {
    /** Compiles sources into the jar, and fails with the compiler's messages. */
    UserJar compile(List<Path> sources) {
        Stream<String> options = Stream.of("-proc:none", "-encoding", "UTF-8", "-d", contents.toString());
        run(
                "javac",
                Stream.concat(options, sources.stream().map(Path::toString)).toArray(String[]::new));
        return this;
    }

    /** Adds a text file at a path within the jar. */
    UserJar with(String name, String text) throws IOException {
        Path file = contents.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
        return this;
    }

    /** Packs the jar beside its folder, with the given class as its plugin. */
    Path ofPlugin(String className) throws IOException {
        with("META-INF/services/org.waggle.common.spi.Plugin", className);
        Path jar = Path.of(contents + ".jar");
        run("jar", "--create", "--file", jar.toString(), "-C", contents.toString(), ".");
        return jar;
    }

    private static void run(String tool, String... arguments) {
        ByteArrayOutputStream said = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(said, true, UTF_8);
        int code = ToolProvider.findFirst(tool).orElseThrow().run(out, out, arguments);
        assertThat(code).as(said.toString(UTF_8)).isZero();
    }
}
