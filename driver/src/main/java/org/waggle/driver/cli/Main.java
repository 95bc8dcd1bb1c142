package org.waggle.driver.cli;

import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.waggle.common.failure.RunException;
import org.waggle.driver.cli.evaluation.EvaluateCommand;
import org.waggle.driver.cli.evaluation.RewardCommand;
import org.waggle.driver.cli.hardware.BenchCommand;
import org.waggle.driver.cli.hardware.DoctorCommand;
import org.waggle.driver.cli.hardware.GpuPlanCommand;
import org.waggle.driver.cli.inference.GenerateCommand;
import org.waggle.driver.cli.inference.LogprobsCommand;
import org.waggle.driver.cli.inference.PlayCommand;
import org.waggle.driver.cli.inference.TokenizeCommand;
import org.waggle.driver.cli.results.AuditCommand;
import org.waggle.driver.cli.results.ExportCommand;
import org.waggle.driver.cli.results.ReportCommand;
import org.waggle.driver.cli.results.RolloutsCommand;
import org.waggle.driver.cli.training.CheckCommand;
import org.waggle.driver.cli.training.CompareCommand;
import org.waggle.driver.cli.training.MethodsCommand;
import org.waggle.driver.cli.training.ScheduledCommand;
import org.waggle.driver.cli.training.SwarmKeyCommand;
import org.waggle.driver.cli.training.TrainCommand;
import org.waggle.driver.spark.Versions;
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
        version = "waggle 0.1.0",
        description = "Post-trains language models with reinforcement learning on Apache Spark.",
        subcommands = {
            TrainCommand.class,
            ScheduledCommand.class,
            CheckCommand.class,
            MethodsCommand.class,
            DoctorCommand.class,
            EvaluateCommand.class,
            GenerateCommand.class,
            PlayCommand.class,
            LogprobsCommand.class,
            TokenizeCommand.class,
            RewardCommand.class,
            CurateCommand.class,
            ExportCommand.class,
            CompareCommand.class,
            ReportCommand.class,
            AuditCommand.class,
            RolloutsCommand.class,
            SwarmKeyCommand.class,
            BenchCommand.class,
            GpuPlanCommand.class
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:success",
            "1:audit found an inconsistency",
            "2:invalid input: command, recipe, dataset or custom component",
            "3:numerical failure: NaN or infinite gradient",
            "4:missing or exhausted resource: memory, disk or native library",
            "5:the run folder is locked by another driver",
            "6:training state was lost repeatedly with executors; resume with train --resume RUN",
            "10:scheduled: no better than the promoted model, which is kept",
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
    void add(List<Path> jars) {
        try {
            Jars.add(jars);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
        }
    }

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
        } catch (RunException e) {
            return failures.told(e, new PrintWriter(System.err, true, StandardCharsets.UTF_8));
        }
        CommandLine command = new CommandLine(main)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setExecutionExceptionHandler(failures)
                .setParameterExceptionHandler(failures);
        try {
            return command.execute(args);
        } catch (Error e) {
            // Picocli handles only exceptions, but an OutOfMemoryError needs a message too.
            return failures.told(e, command.getErr());
        }
    }

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "Missing value: a command");
    }
}
