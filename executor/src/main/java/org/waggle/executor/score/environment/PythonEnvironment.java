package org.waggle.executor.score.environment;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.spi.Environment;
import org.waggle.common.spi.Episode;
import org.waggle.common.spi.Reward;
import org.waggle.executor.call.python.PythonComponent;
import org.waggle.executor.call.python.WorkerProgram;

/**
 * An environment defined in the user's Python code. A run {@link #bind binds} it to the run's stored copy of that code.
 * Outside a run, the original Python file is read.
 */
public sealed interface PythonEnvironment extends Environment, PythonComponent permits TrlEnvironment, GymEnvironment {
    /** Returns the name of the class or function that creates instances; empty if there are only tools. */
    String factory();

    /** Returns the time limit of one reset, turn or final reward, in seconds. */
    @Override
    int timeoutSeconds();

    /** Returns whether each episode has a thread; otherwise a worker runs its calls in turn on its main thread. */
    @Default("false")
    @Doc("Run each episode's calls on a thread of its own, for thread-safe code; otherwise on a main thread.")
    boolean threads();

    /** Returns the maximum worker processes per JVM; 0 to derive the limit from a worker's memory use and load time. */
    @Default("0")
    @Doc(
            "Maximum Python processes per executor; 0 is up to 64 as memory allows, or 1 with threads, async code or state.")
    int workers();

    /** Returns the settings from which a worker defines the environment. */
    ObjectNode settings();

    /** Returns the settings as JSON, without the file name, which may change. */
    default String definition() {
        return settings().<ObjectNode>without("file").toString();
    }

    /** Returns this environment bound to the Python program that its workers run. */
    default Environment bind(WorkerProgram program) {
        return new BoundEnvironment(this, program, Map.of(), Set.of());
    }

    /**
     * Returns an environment that also calls the reward functions in its Python file, passing them the environment
     * instances.
     *
     * @param environment returned unchanged unless it is a result of {@link #bind}
     * @param rewards the rewards, bound to the current step
     * @param optionalColumns the task's optional columns
     */
    static Environment withRewards(Environment environment, Map<String, Reward> rewards, Set<String> optionalColumns) {
        return environment instanceof BoundEnvironment bound
                ? new BoundEnvironment(bound.spec(), bound.program(), rewards, optionalColumns)
                : environment;
    }

    /**
     * Returns the first problem for each value of the column {@code environment} whose text names no factory. Problems
     * are read only if the environment has a dict of Python factories.
     */
    static List<Problem> withUnknownFactory(Environment environment, Stream<Problem> problems) {
        Environment bound =
                environment instanceof PythonEnvironment own ? own.bind(WorkerProgram.ofFile(own)) : environment;
        return bound instanceof BoundEnvironment python ? python.withUnknownFactory(problems) : List.of();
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
        return !factory().isEmpty();
    }

    @Override
    default boolean buildsProblems() {
        return !factory().isEmpty();
    }
}
