package org.waggle.executor.reward.external;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Group;
import org.waggle.common.data.Scores;
import org.waggle.common.data.Shorthand;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Resource;
import org.waggle.common.spi.ResourceFiles;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.StepContext;
import org.waggle.common.storage.UserEnvironment;
import org.waggle.executor.python.LocalImports;
import org.waggle.executor.python.PythonCalls;
import org.waggle.executor.python.PythonCode;
import org.waggle.executor.python.PythonImports;
import org.waggle.executor.python.PythonProcess;
import org.waggle.executor.python.WorkerMessages;
import org.waggle.executor.python.WorkerProgram;

/**
 * A reward function in a Python file. Each executor runs it in a subprocess, which starts on first use and restarts
 * after a crash or timeout. Unlike a {@link TrlReward}, it receives text: the keyword arguments {@code prompts},
 * {@code completions}, {@code answer} and the problem's other columns, each a list with an entry per completion of a
 * group. It gets only the keywords that its signature accepts, and returns a list of numbers.
 */
@Doc("A Python function f(prompts, completions, answer, **columns) that takes lists of strings and returns a list"
        + " of numbers.")
public record PythonReward(
        @Shorthand("(?s).*\\.py")
        @Resource(Resource.Kind.FILE)
        @Doc("The Python file. It is sent to the executors with its modules and small data files.")
        String file,

        @Default("reward") @Doc("Name of the function.") String function,

        @Default("''") @Doc("The Python interpreter; if empty, the one that started Waggle, or on a cluster python3.")
        String executable,

        @Default("20")
        @Doc("Timeout per call in seconds, after which the process is killed; keep it below"
                + " engine.component-timeout-seconds.")
        int timeoutSeconds)
        implements Reward, PythonFunction, FunctionInFile {
    /** Checks what can be checked without Python. */
    public PythonReward {
        Check.that(!file.isBlank(), "file", "''", "must be a Python file");
        Check.that(function.matches("[A-Za-z_][A-Za-z0-9_]*"), "function", function, "must be the name of a function");
        Check.that(timeoutSeconds >= 1, "timeout-seconds", timeoutSeconds, "must be >= 1");
    }

    @Override
    public Set<String> neededColumns(Set<String> columns) {
        return Set.of();
    }

    @Override
    public boolean judgesAlone() {
        return true;
    }

    @Override
    public boolean takesSourceColumns() {
        return true;
    }

    /**
     * Returns the reward for use outside a run, with a worker for the file as it is now. A file that only executors
     * have keeps one worker.
     */
    public Reward withCurrentCode() {
        return UserEnvironment.current().file(file).isFile()
                ? new BoundPythonReward(this, WorkerProgram.version(PythonCode.read(file)))
                : this;
    }

    @Override
    public Scores score(Group group, StepContext context) {
        return score("", group, context);
    }

    Scores score(String run, Group group, StepContext context) {
        return WorkerMessages.scores(toString(), call(run, request("python", group, context.optionalColumns())));
    }

    @Override
    public Optional<String> mismatch(PlannedCall planned) {
        return planned.mismatch(
                request("check-python", planned.group(), planned.optionalColumns()),
                check -> WorkerMessages.checked(toString(), call(planned.run(), check)));
    }

    private ObjectNode request(String convention, Group group, Set<String> optionalColumns) {
        ObjectNode request = WorkerMessages.request(convention)
                .put("function", function)
                .put("has_outputs", RewardRequest.hasOutputs(group));
        request.set("text", RewardRequest.of(group, optionalColumns));
        return RewardRequest.withImages(request, group.problem()).set("typed", RewardRequest.typed(group));
    }

    /** Loads the function without calling it; see {@link PythonImports}. */
    public String checkImports() {
        return PythonImports.check(file, List.of(function), this::start, timeoutSeconds);
    }

    private String interpreter() {
        String python = executable.isBlank() ? PythonCode.ownPython() : executable;
        return python.isEmpty() ? "python3" : python;
    }

    private PythonProcess start() {
        Path path = ResourceFiles.locate(file).toAbsolutePath().normalize();
        return PythonProcess.start(
                toString(),
                UserEnvironment.current().process(interpreter()),
                Map.of(
                        "file",
                        path.toString(),
                        "root",
                        LocalImports.rootOf(path).toString()));
    }

    private String call(String run, ObjectNode request) {
        return PythonCalls.of(run, this).call(toString(), this::start, request.toString(), timeoutSeconds);
    }

    @Override
    public String toString() {
        return "function %s of %s".formatted(function, file);
    }

    @Override
    public boolean supports(String mediaType) {
        return true;
    }
}
