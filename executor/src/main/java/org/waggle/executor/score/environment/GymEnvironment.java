package org.waggle.executor.score.environment;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Optional;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Resource;
import org.waggle.common.storage.Json;
import org.waggle.executor.call.python.PythonCode;

/** An environment with Gymnasium's or Gym's {@code reset} and {@code step}. Each turn's text is one action. */
@Doc("A Gymnasium-style Python environment whose observations and actions are text. The run stores the code.")
public record GymEnvironment(
        @Resource(Resource.Kind.PYTHON)
        @Doc("A .py file on the driver, or a .zip from a run's reward-code folder. The Python API writes a .pkl.")
        String file,

        @Doc("Name of a class or function that creates an instance, or of a dict of these by the column environment.")
        String factory,

        @Default("auto")
        @Doc("Whether step returns the score so far instead of the turn's reward; auto if it returns TextWorld's.")
        Cumulative cumulativeRewards,

        boolean threads,
        int workers,
        String executable,

        @Default("120") @Doc("Time limit of one reset or step in seconds.")
        int timeoutSeconds)
        implements PythonEnvironment {
    /** Whether {@code step} returns the score so far, of which a turn earns the increase. */
    public enum Cumulative {
        /** As long as it returns the score of a TextWorld game, which the instance is or has in its attributes. */
        AUTO,
        /** It returns the score so far. */
        TRUE,
        /** It returns the turn's reward. */
        FALSE
    }

    /** Validates the settings without reading the file. */
    public GymEnvironment {
        Check.that(file.matches(PythonCode.FILE), "file", file, "must be a .py file");
        Check.that(!factory.isEmpty(), "factory", "''", "must be the name of a class or function");
        Check.that(workers >= 0, "workers", workers, "must be >= 0");
        Check.that(timeoutSeconds >= 1, "timeout-seconds", timeoutSeconds, "must be >= 1");
    }

    @Override
    public List<String> entryPoints() {
        return List.of(factory);
    }

    @Override
    public ObjectNode settings() {
        return ((ObjectNode) Json.tree(this)).put("type", "gym");
    }

    @Override
    public String toString() {
        return "environment " + factory + PythonCode.origin(file);
    }

    @Override
    public Optional<List<String>> rewardNames() {
        return Optional.of(List.of("reward"));
    }
}
