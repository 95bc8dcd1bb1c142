package org.waggle.common.spi;

import java.io.Serializable;
import java.util.Collections;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.waggle.common.data.Seed;

/**
 * The step, seed and state passed to a component. Only Waggle creates it, so fields may be added.
 *
 * @param step step within the phase, from 1 to {@code steps}; 1 in an evaluation, so that its scores do not depend on
 *     the step
 * @param steps number of steps of the phase; 1 in an evaluation
 * @param seed unique to this call: it differs between steps, nodes, groups, channels and kinds of component, and is the
 *     same on a retry
 * @param optionalColumns {@link Task#optionalColumns} of the problems that a reward scores; empty for other components
 * @param state a {@link StepComponent}'s state from the phase's earlier steps on this node; empty for other components
 */
public record StepContext(int step, int steps, Seed seed, Set<String> optionalColumns, SortedMap<String, Double> state)
        implements Serializable {
    public StepContext {
        optionalColumns = Set.copyOf(optionalColumns);
        state = Collections.unmodifiableSortedMap(new TreeMap<>(state));
    }

    /** Creates a context without state. */
    public StepContext(int step, int steps, Seed seed, Set<String> optionalColumns) {
        this(step, steps, seed, optionalColumns, Collections.emptySortedMap());
    }

    /** Creates a context without state or optional columns. */
    public StepContext(int step, int steps, Seed seed) {
        this(step, steps, seed, Set.of());
    }

    /** Returns the context of an evaluation: step 1 of 1. */
    public static StepContext single(Seed seed) {
        return new StepContext(1, 1, seed);
    }

    /** Returns the fraction of the phase completed before this step, in [0, 1). */
    public double progress() {
        return (step - 1.0) / steps;
    }

    /** Interpolates linearly over the phase: {@code first} in its first step, near {@code last} in its last. */
    public double between(double first, double last) {
        return first + progress() * (last - first);
    }

    /** Returns a copy with another seed. */
    public StepContext with(Seed other) {
        return new StepContext(step, steps, other, optionalColumns, state);
    }

    /** Returns a copy with other optional columns. */
    public StepContext with(Set<String> others) {
        return new StepContext(step, steps, seed, others, state);
    }

    /** Returns a copy with another component state. */
    public StepContext with(SortedMap<String, Double> kept) {
        return new StepContext(step, steps, seed, optionalColumns, kept);
    }
}
