package org.waggle.common.spi;

import java.io.Serializable;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.waggle.common.data.Seed;

/**
 * An iterative algorithm with a loop of its own, which a recipe names by the key {@code job} instead of models and
 * phases. Its state is on the driver, and its evaluations are Spark tasks. Waggle writes its run folder and resumes it.
 */
public interface Job extends Component {
    /** Returns the number of steps, at least 1. */
    int steps();

    /**
     * Starts or resumes the algorithm on the driver. {@code waggle check} also calls this method, so it should test the
     * user's code.
     *
     * @throws org.waggle.common.failure.RunException if the settings are incompatible with the user's code
     */
    Session open(Start start);

    /** The seed and saved state that a session starts from. */
    interface Start {
        /** Returns the run's seed. */
        Seed seed();

        /** Returns the {@link Session#state} of the checkpoint that the run resumes from; empty in a new run. */
        <S extends Record> Optional<S> state(Class<S> type);
    }

    /** A running algorithm. */
    interface Session {
        /** Runs a step, numbered from 1. The result must depend only on the settings, the seed and the state. */
        Report step(int step, Tasks tasks);

        /** Returns all that the next step depends on: records, lists, arrays and scalars, which are stored as JSON. */
        Record state();
    }

    /**
     * The result of a step.
     *
     * @param metrics logged to {@code metrics.jsonl}; {@code compare} takes those named {@code eval/GROUP/NAME}
     * @param updates parameter updates or generations so far
     * @param evaluations rows for the run's table, all of one record type, whose components are {@code int},
     *     {@code double}, {@code double[]} or {@code String}
     */
    record Report(Map<String, Double> metrics, long updates, List<? extends Record> evaluations) {}

    /** Runs work on the executors. */
    interface Tasks {
        /** Splits serializable inputs into consecutive partitions, and returns all outputs in order. */
        <I, O> List<O> map(List<I> inputs, Work<I, O> work);
    }

    /** The work of one task. */
    @FunctionalInterface
    interface Work<I, O> extends Serializable {
        /** Returns the serializable outputs in input order. An input's outputs must not depend on the other inputs. */
        List<O> apply(List<I> inputs);
    }
}
