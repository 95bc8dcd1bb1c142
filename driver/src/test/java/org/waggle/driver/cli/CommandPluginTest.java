package org.waggle.driver.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

class CommandPluginTest {
    @TempDir
    private Path folder;

    @Command(name = "hello", description = "Greets.")
    public static class Hello implements CommandPlugin, Callable<Integer> {
        @Option(names = "--name")
        private String name = "";

        @Override
        public void register(CommandRegistry commands) {
            commands.addAfter("train", this);
        }

        @Override
        public Integer call() {
            System.out.print("Hello " + name);
            return 7;
        }
    }

    @Command(name = "fit", aliases = "train")
    public static final class TakenName extends Hello {}

    public static final class TakenOption extends Hello {
        @Option(names = "--jars")
        String jars = "";
    }

    public static final class BrokenConstructor extends Hello {
        public BrokenConstructor() {
            throw new IllegalStateException("no licence");
        }
    }

    public static final class MissingLibrary implements CommandPlugin {
        @Override
        public void register(CommandRegistry commands) {
            throw new NoClassDefFoundError("com/example/Gone");
        }
    }

    @Command(name = "load")
    public static final class LoadsAClass implements CommandPlugin, Callable<Class<?>> {
        @Option(names = "--class")
        private String name = "";

        @Override
        public void register(CommandRegistry commands) {
            commands.add(this);
        }

        @Override
        public Class<?> call() throws ClassNotFoundException {
            return Class.forName(name);
        }
    }

    @Command(name = "idle")
    public static final class NotRunnable implements CommandPlugin {
        @Override
        public void register(CommandRegistry commands) {
            commands.add(this);
        }
    }

    /** Runs a command line in which JAR is a jar that lists one of the classes above. */
    private Said run(String plugin, String line) throws IOException {
        Path jar = folder.resolve("own.jar");
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar))) {
            out.putNextEntry(new JarEntry("META-INF/services/" + CommandPlugin.class.getName()));
            out.write((getClass().getName() + "$" + plugin).getBytes(UTF_8));
        }
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        try {
            return Said.to("", line.replace("JAR", jar.toString()).split(" "));
        } finally {
            Thread.currentThread().setContextClassLoader(before);
            System.clearProperty("spark.jars");
        }
    }

    @ParameterizedTest
    @CsvSource({"--jars JAR hello --name Ada", "hello --name Ada --jars=JAR", "hello --name Ada --jars file://JAR"})
    void aJarAddsItsCommandWhereverItIsNamed(String line) throws IOException {
        assertThat(run("Hello", line)).isEqualTo(new Said(7, "Hello Ada", ""));
    }

    @ParameterizedTest
    @CsvSource({"com.example.Gone, add the right jar with --jars", "org.waggle.driver.Gone, rebuild it"})
    void aMissingClassIsNotBlamedOnWaggle(String name, String advice) throws IOException {
        Said said = run("LoadsAClass", "load --jars JAR --class " + name);

        assertThat(said.code()).isEqualTo(2);
        assertThat(said.err()).hasLineCount(1).contains(name, advice);
    }

    @Test
    void theHelpListsItInItsPlace() throws IOException {
        assertThat(run("Hello", "--help --jars JAR").out())
                .containsSubsequence("\n  train ", "\n  hello ", "Greets.", "\n  scheduled ");
    }

    @ParameterizedTest
    @CsvSource({
        "TakenName, the name train is taken by a command of org.waggle.driver.cli.BuiltinCommands",
        "TakenOption, --jars",
        "BrokenConstructor, no licence",
        "MissingLibrary, com/example/Gone",
        "NotRunnable, is neither Runnable nor Callable",
        "Absent, not found"
    })
    void aBrokenPluginGetsOneMessage(String plugin, String reason) throws IOException {
        Said said = run(plugin, "methods --jars JAR");

        assertThat(said.code()).isEqualTo(2);
        assertThat(said.err())
                .hasLineCount(1)
                .startsWith("waggle: Cannot load the commands of ")
                .contains(plugin, reason)
                .endsWith("(fix or remove its jar)\n");
    }
}
