package org.waggle.executor.call.python;

import java.io.Serializable;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.waggle.common.spi.ResourceFiles;
import org.waggle.common.storage.UserEnvironment;

/**
 * Code that has a worker process in each JVM, shared by all of its functions. Episodes may start further ones.
 *
 * @param run identifies the run whose end stops the worker; empty outside a run
 * @param file the code's file as the recipe names it
 * @param executable the Python that the recipe or Spark's settings name; empty if none does
 * @param code called only when a worker starts
 */
public record WorkerProgram(String run, String file, String executable, CodeSource code) implements Serializable {
    /** Fetches the code on an executor. */
    @FunctionalInterface
    public interface CodeSource extends Serializable {
        /** Returns the code. */
        PythonCode fetch();
    }

    /** Returns a program for which each executor reads the component's file. */
    public static WorkerProgram ofFile(PythonComponent component) {
        String file = component.file();
        return new WorkerProgram(
                "",
                file,
                component.executable(),
                () -> PythonCode.read(ResourceFiles.locate(file).toString()));
    }

    /**
     * Returns a program for code that the driver has read outside a run. Equal versions share a worker. After a long
     * idle time, that worker is stopped when another run starts its own.
     */
    public static WorkerProgram of(PythonComponent component, PythonCode code) {
        String file = component.file();
        return new WorkerProgram(version(code), "", component.executable(), () -> code.located(file));
    }

    /** Identifies code and the environment that it would start in. Outside a run, this stands for the run. */
    private static String version(PythonCode code) {
        return UUID.nameUUIDFromBytes(code.archive()) + "/"
                + UserEnvironment.current().fingerprint();
    }

    /** Stops this JVM's workers of a run. */
    public static void stopAll(String run) {
        PythonCalls.stopAll(run);
    }

    /** Returns the same code with the workers of another run. */
    public WorkerProgram inRun(String other) {
        return new WorkerProgram(other, file, executable, code);
    }

    /** Returns this JVM's worker. */
    public PythonCalls calls() {
        return PythonCalls.of(run, List.of(file, executable));
    }

    /** Returns whether this program and {@code other} use the same worker; see {@link #calls}. */
    public boolean sharesWorkerWith(WorkerProgram other) {
        return run.equals(other.run) && file.equals(other.file) && executable.equals(other.executable);
    }

    /** Starts a worker process; messages name the function. */
    public PythonProcess start(String function) {
        PythonCode fetched = code.fetch();
        return PythonProcess.start(function, interpreter(fetched), description(fetched));
    }

    /**
     * Starts the process that further workers are forked from.
     *
     * @param libraries the libraries to import, as the first worker reported them
     */
    public PythonProcess startParent(String function, String libraries) {
        return PythonProcess.start(function, interpreter(code.fetch()), Map.of("libraries", libraries));
    }

    /** Wraps a forked Python process as a worker that runs this program's code. */
    public PythonProcess adopt(ForkedProcess process) {
        return PythonProcess.of(process, description(code.fetch()));
    }

    private Map<String, String> description(PythonCode fetched) {
        return Map.of(
                "archive",
                Base64.getEncoder().encodeToString(fetched.located(file).archive()));
    }

    private ProcessBuilder interpreter(PythonCode fetched) {
        String python = PythonExecutable.configured(executable)
                .or(fetched::driverPython)
                .orElse(PythonExecutable.DEFAULT);
        // As for Spark's own Python workers: output goes to the executor's log, and sets have one order everywhere.
        ProcessBuilder builder =
                UserEnvironment.current().process(python).redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.environment().putIfAbsent("PYTHONHASHSEED", "0");
        return builder;
    }
}
