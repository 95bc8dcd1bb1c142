package org.waggle.driver.cli;

import com.google.common.base.Throwables;
import java.io.PrintWriter;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.InvalidValueException;
import org.waggle.common.failure.NoExec;
import org.waggle.common.failure.OneLine;
import org.waggle.common.failure.RunException;
import org.waggle.common.failure.Secrets;
import org.waggle.driver.cli.training.StopNotice;
import org.waggle.driver.spark.files.ClusterFailures;
import org.waggle.executor.call.guard.MissingCode;
import picocli.CommandLine;
import picocli.CommandLine.IExecutionExceptionHandler;
import picocli.CommandLine.IParameterExceptionHandler;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** Reports a failed command with one message and an exit code for the kind of failure. */
final class Failures implements IExecutionExceptionHandler, IParameterExceptionHandler {
    static final String STACKTRACE = "--stacktrace";

    /** The scheme that Hadoop prints before a local path. A quoted value and a {@code file://} URL are the user's. */
    private static final Pattern LOCAL = Pattern.compile("(?<![\\w:'\"])file:(?=/[^/])");

    private final BooleanSupplier stacktraces;

    Failures(BooleanSupplier stacktraces) {
        this.stacktraces = stacktraces;
    }

    @Override
    public int handleExecutionException(Exception failure, CommandLine command, ParseResult parsed) {
        return report(failure, command.getErr());
    }

    /** Prints an exception or error, and returns its exit code. */
    int report(Throwable failure, PrintWriter err) {
        boolean stacktrace = stacktraces.getAsBoolean();
        if (StopNotice.isStopping() && !stacktrace) {
            return FailureKind.INTERNAL.exitCode();
        }
        if (stacktrace) {
            failure.printStackTrace(err);
        }
        RunException known = known(failure);
        err.println(
                "waggle: " + LOCAL.matcher(String.valueOf(known.getMessage())).replaceAll(""));
        err.flush();
        return known.kind().exitCode();
    }

    @Override
    public int handleParseException(ParameterException failure, String[] args) {
        PrintWriter err = failure.getCommandLine().getErr();
        err.println("waggle: " + Secrets.redact(String.valueOf(failure.getMessage())));
        CommandLine.UnmatchedArgumentException.printSuggestions(failure, err);
        if (failure instanceof CommandLine.UnmatchedArgumentException unknown
                && unknown.getUnmatched().stream()
                        .anyMatch(option -> option.matches("--(per.device|gradient.accumulation).*"))) {
            err.println(
                    "Set a step's size over all devices: --batch-size for examples or pairs, --problems for the prompts of RL.");
        }
        err.println("Try '" + failure.getCommandLine().getCommandSpec().qualifiedName() + " --help'.");
        err.flush();
        return FailureKind.INPUT.exitCode();
    }

    /** Converts a failure to a user-facing one. It searches the causes, because Spark wraps task exceptions. */
    private static RunException known(Throwable failure) {
        // Checked first, because the code that needed the native library reports its own failure.
        Optional<RunException> noExec = NoExec.explain(failure);
        if (noExec.isPresent()) {
            return noExec.get();
        }
        for (Throwable cause : Throwables.getCausalChain(failure)) {
            RunException known = asRunException(cause);
            if (known != null) {
                return known;
            }
        }
        return ClusterFailures.explain(failure).orElse(unexpected(failure));
    }

    private static RunException unexpected(Throwable failure) {
        Throwable root = Throwables.getRootCause(failure);
        Optional<String> advice = MissingCode.advice(root);
        if (advice.isPresent()) {
            return new RunException(
                    FailureKind.INPUT, "Cannot continue: %s (%s)".formatted(OneLine.of(root), advice.get()), failure);
        }
        return new RunException(
                FailureKind.INTERNAL,
                "Internal failure: %s (a bug in Waggle, or Spark aborted the job; %s prints the stack trace)"
                        .formatted(OneLine.of(root), STACKTRACE),
                failure);
    }

    private static @Nullable RunException asRunException(Throwable cause) {
        if (cause instanceof RunException run) {
            return run;
        }
        if (cause instanceof InvalidValueException value) {
            return new RunException(FailureKind.INPUT, String.valueOf(value.getMessage()), value);
        }
        return cause instanceof OutOfMemoryError
                ? new RunException(
                        FailureKind.RESOURCE,
                        "Cannot continue: out of memory, %s (raise the heap with WAGGLE_JAVA_OPTS=-Xmx…, for executors with --conf spark.executor.memory=…; or lower engine.lanes, slots or micro-batch-tokens)"
                                .formatted(OneLine.of(String.valueOf(cause.getMessage()))),
                        cause)
                : null;
    }
}
