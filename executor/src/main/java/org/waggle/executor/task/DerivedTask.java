package org.waggle.executor.task;

import java.util.Set;
import org.waggle.common.recipe.TrainingSignal;
import org.waggle.common.spi.Task;

/** A task that makes its problems of another's, which may be rows that are still to be read. */
public interface DerivedTask extends Task {
    /** The other task. */
    Task task();

    /** What it makes its problems of. */
    TrainingSignal signal();

    /** Names of further columns that it can't do without. */
    default Set<String> columns() {
        return Set.of();
    }

    /** Whether phases and rewards read the other task's completions, answers and columns through this one. */
    default boolean keepsColumns() {
        return false;
    }

    /** This one over another than it has. */
    DerivedTask over(Task other);

    /** The task at the bottom, whose problems are nobody else's. */
    static Task source(Task task) {
        return task instanceof DerivedTask derived ? source(derived.task()) : task;
    }

    /** The task with another at the bottom. */
    static Task withSource(Task task, Task source) {
        return task instanceof DerivedTask derived ? derived.over(withSource(derived.task(), source)) : source;
    }
}
