package org.waggle.executor.score.environment;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;
import org.waggle.common.recipe.Conflict;
import org.waggle.common.spi.Resource;
import org.waggle.common.storage.Json;
import org.waggle.executor.call.python.PythonCode;

/**
 * The {@code tools} and {@code environment_factory} of TRL's {@code GRPOTrainer}. Unlike in TRL, episodes run
 * concurrently, in several processes.
 */
@Doc("Python tools or an environment class written for TRL's GRPOTrainer. The run stores the code.")
public record TrlEnvironment(
        @Resource(Resource.Kind.PYTHON)
        @Doc("A .py file on the driver, or a .zip from a run's reward-code folder. The Python API writes a .pkl.")
        String file,

        @Default("[]") @Doc("Names of functions in the file, each with type hints and a Google-style docstring.")
        List<String> tools,

        @Default("''")
        @Doc("Name of a class or function that creates an instance, or of a dict of these by the column environment.")
        String factory,

        @Default("0") @Doc("Turns whose tool calls are run, fewer than episodes.max-turns; 0 runs those of every turn.")
        int maxToolCallingIterations,

        @Default("in-order")
        @Doc("When a turn's async calls run: in the order written, or last and together as in TRL.")
        AsyncCalls asyncCalls,

        boolean threads,
        int workers,
        String executable,

        @Default("120") @Doc("Time limit in seconds of reset, of one turn's tool calls, and of get_reward.")
        int timeoutSeconds)
        implements PythonEnvironment {
    /** When the calls of async tools run within a turn. */
    public enum AsyncCalls {
        /** Async and synchronous calls run one at a time, in the order in which the policy generated them. */
        IN_ORDER,
        /** Async calls run concurrently, after the synchronous calls. Their observations come last too. */
        LAST
    }

    /** Validates the settings without reading the file. */
    public TrlEnvironment {
        Check.that(file.matches(PythonCode.FILE), "file", file, "must be a .py file");
        Check.that(
                !tools.isEmpty() || !factory.isEmpty(), "tools", tools, "must name a function unless factory is set");
        Check.that(
                maxToolCallingIterations >= 0, "max-tool-calling-iterations", maxToolCallingIterations, "must be >= 0");
        Check.that(workers >= 0, "workers", workers, "must be >= 0");
        Check.that(timeoutSeconds >= 1, "timeout-seconds", timeoutSeconds, "must be >= 1");
        tools = List.copyOf(tools);
    }

    @Override
    public List<String> entryPoints() {
        return factory.isEmpty()
                ? tools
                : Stream.concat(tools.stream(), Stream.of(factory)).toList();
    }

    @Override
    public ObjectNode settings() {
        return ((ObjectNode) Json.tree(this)).put("type", "trl");
    }

    @Override
    public Optional<String> contradiction(int maxTurns) {
        return maxToolCallingIterations < maxTurns
                ? Optional.empty()
                : Optional.of(Conflict.invalid(
                        "environment.max-tool-calling-iterations",
                        "%d (must be less than episodes.max-turns, %d)",
                        maxToolCallingIterations,
                        maxTurns));
    }

    @Override
    public String toString() {
        String name = factory.isEmpty() ? "with the tools " + String.join(", ", tools) : factory;
        return "environment " + name + PythonCode.origin(file);
    }
}
