package org.waggle.executor.prompt.task;

import org.waggle.common.data.LabelledReply;
import org.waggle.common.data.Preference;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.spi.Task;

/** A task whose demonstrations, labels and preference pairs are those of another task. */
public interface TaskWrapper extends Task {
    /** Returns the wrapped task. */
    Task task();

    @Override
    default boolean hasDemonstrations() {
        return task().hasDemonstrations();
    }

    @Override
    default String demonstration(Problem problem, Seed seed) {
        return task().demonstration(problem, seed);
    }

    @Override
    default boolean hasLabels() {
        return task().hasLabels();
    }

    @Override
    default LabelledReply labelledReply(Problem problem, Seed seed) {
        return task().labelledReply(problem, seed);
    }

    @Override
    default boolean hasPreferences() {
        return task().hasPreferences();
    }

    @Override
    default Preference preference(Problem problem, Seed seed) {
        return task().preference(problem, seed);
    }
}
