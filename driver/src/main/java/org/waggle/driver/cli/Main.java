package org.waggle.driver.cli;

import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.waggle.common.failure.RunException;
import org.waggle.driver.spark.Release;
import org.waggle.driver.spark.Versions;
import org.waggle.executor.host.hub.CacheUse;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/** The {@code waggle} command, which requires a subcommand. */
@Command(
        name = "waggle",
        mixinStandardHelpOptions = true,
        scope = ScopeType.INHERIT,
        versionProvider = Main.Version.class,
        description = "Post-trains language models with reinforcement learning on Apache Spark.",
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:success",
            "1:audit found an inconsistency",
            "2:invalid input: command, recipe, dataset or custom component",
            "3:numerical failure: NaN or infinite gradient",
            "4:missing or exhausted resource: memory, disk or native library",
            "5:the run folder is locked by another driver",
            "6:training state was lost repeatedly with executors; resume with train --resume RUN",
            "10:scheduled: the model was not promoted",
            "70:internal failure in Waggle or Spark",
            "99:scheduled: nothing to do",
            "130, 143:stopped by Ctrl-C or SIGTERM; resume with train --resume RUN"
        })
public final class Main implements Runnable {
    @Spec
    private CommandSpec spec;

    @Option(
            names = Failures.STACKTRACE,
            scope = ScopeType.INHERIT,
            description = "Prints the stack trace of a failure.")
    private boolean stacktrace;

    @Option(
            names = "--jars",
            split = ",",
            paramLabel = "JAR",
            scope = ScopeType.INHERIT,
            description = "Comma-separated list of jars with custom components.")
    private List<String> jars = new ArrayList<>();

    @Option(
            names = "--packages",
            split = ",",
            paramLabel = "GROUP:ARTIFACT:VERSION",
            scope = ScopeType.INHERIT,
            description = "Comma-separated Maven packages to add, such as a table format's connector.")
    private List<String> packages = new ArrayList<>();

    /** Runs the command line and exits with its code. On success in YARN cluster mode, it returns instead. */
    public static void main(String[] args) {
        int code = run(args);
        if (code != 0 || !isApplicationMaster()) {
            System.exit(code);
        }
    }

    /**
     * Returns whether this is a driver in YARN cluster mode. YARN treats its exit call as a failure and restarts it.
     */
    private static boolean isApplicationMaster() {
        return "yarn".equals(System.getProperty("spark.master"))
                && "cluster".equals(System.getProperty("spark.submit.deployMode"));
    }

    /**
     * Runs the command line.
     *
     * @param args as typed after {@code waggle}
     * @return the exit code
     */
    public static int run(String... args) {
        Main main = new Main();
        Failures failures = new Failures(() -> main.stacktrace);
        try {
            Versions.requireSupported();
            String[] expanded = main.loadJars(args);
            CommandLine root = commandLine();
            return CacheUse.holding(() -> root.setExpandAtFiles(false)
                    .setCaseInsensitiveEnumValuesAllowed(true)
                    .setExecutionExceptionHandler(failures)
                    .setParameterExceptionHandler(failures)
                    .execute(OptionSpelling.declared(root, expanded)));
        } catch (ParameterException e) {
            return failures.handleParseException(e, args);
        } catch (RuntimeException | Error e) {
            // Picocli handles only a command's exceptions, but an OutOfMemoryError needs a message too.
            return failures.report(e, new PrintWriter(System.err, true, StandardCharsets.UTF_8));
        }
    }

    /**
     * Returns the command that some arguments describe, without running it.
     *
     * @throws RunException if the arguments are invalid
     */
    public static Object parse(List<String> arguments) {
        CommandLine root = commandLine().setExpandAtFiles(false).setCaseInsensitiveEnumValuesAllowed(true);
        String[] spelled = OptionSpelling.declared(root, arguments.toArray(String[]::new));
        try {
            return root.parseArgs(spelled).subcommand().commandSpec().userObject();
        } catch (ParameterException e) {
            throw RunException.input("%s (see --help)", String.valueOf(e.getMessage()));
        }
    }

    /** Returns the parser with all commands, including those of plugins. */
    public static CommandLine commandLine() {
        CommandLine root = new CommandLine(new Main());
        CommandRegistry.addAllTo(root);
        return root;
    }

    /**
     * Parses only the global options and loads {@code --jars} and {@code --packages}, which may define the command.
     * Syntax errors are left to the full parse.
     *
     * @return the arguments with argument files expanded, because a pipe can be read only once
     */
    private String[] loadJars(String[] args) {
        CommandLine global = new CommandLine(this).setUnmatchedArgumentsAllowed(true);
        global.getCommandSpec().parser().collectErrors(true);
        List<String> expanded = global.parseArgs(args).expandedArgs();
        try {
            if (!jars.isEmpty()) {
                Jars.add(jars);
            }
            if (!packages.isEmpty()) {
                Jars.add(Packages.resolve(packages, expanded));
            }
        } catch (IllegalArgumentException e) {
            throw new ParameterException(global, String.valueOf(e.getMessage()), e);
        }
        return expanded.toArray(String[]::new);
    }

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "Missing value: a command");
    }

    static final class Version implements CommandLine.IVersionProvider {
        @Override
        public String[] getVersion() {
            Release build = Release.CURRENT;
            return new String[] {"waggle %s (commit %s)".formatted(build.version(), build.commit())};
        }
    }
}
