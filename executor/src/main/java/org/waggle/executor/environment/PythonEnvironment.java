package org.waggle.executor.environment;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Map;
import java.util.Set;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.spi.Environment;
import org.waggle.common.spi.Episode;
import org.waggle.common.spi.Reward;
import org.waggle.executor.python.PythonComponent;
import org.waggle.executor.python.WorkerProgram;

/**
 * An environment in the user's Python code. A run {@link #bind binds} it to the code that it has stored; outside a run
 * the file is read.
 */
public sealed interface PythonEnvironment extends Environment, PythonComponent permits TrlEnvironment, GymEnvironment {
    /** Returns the name of the class or function that creates instances; empty if there are only tools. */
    String factory();

    /** Returns the time limit of one reset, turn or final reward, in seconds. */
    @Override
    int timeoutSeconds();

    /** Returns whether each episode has a thread; otherwise a worker runs its calls in turn on its main thread. */
    boolean threads();

    /** Returns the most worker processes in one JVM; 0 if that follows from what a worker costs. */
    int workers();

    /** Returns what the worker needs to define the environment. */
    ObjectNode settings();

    /** Returns the settings as JSON, less the file, whose name may change. */
    default String definition() {
        return settings().<ObjectNode>without("file").toString();
    }

    /** Returns the environment with its code. */
    default Environment bind(WorkerProgram program) {
        return new BoundEnvironment(this, program, Map.of(), Set.of());
    }

    /**
     * Returns an environment that also calls the reward functions of its own file, which receive its instances.
     *
     * @param environment returned as it is unless {@link #bind} returned it
     * @param rewards bound to the current step
     * @param optionalColumns those of the task
     */
    static Environment withRewards(Environment environment, Map<String, Reward> rewards, Set<String> optionalColumns) {
        return environment instanceof BoundEnvironment bound
                ? new BoundEnvironment(bound.spec(), bound.program(), rewards, optionalColumns)
                : environment;
    }

    @Override
    default void prepare() {
        bind(WorkerProgram.ofFile(this)).prepare();
    }

    @Override
    default Episode open(Problem problem, Seed group, int sample) {
        return bind(WorkerProgram.ofFile(this)).open(problem, group, sample);
    }

    @Override
    default boolean hasTimeLimit() {
        return false;
    }

    @Override
    default boolean takesSourceColumns() {
        return true;
    }

    @Override
    default boolean buildsProblems() {
        return !factory().isEmpty();
    }
}
