package org.waggle.executor.prompt.task;

import java.util.Set;
import org.waggle.common.recipe.TrainingSignal;
import org.waggle.common.spi.Task;

/** A task that derives its problems from a wrapped task, whose rows may not have been read yet. */
public interface DerivedTask extends Task {
    /** Returns the wrapped task. */
    Task task();

    /** Returns the kind of training data that the wrapped task must provide. */
    TrainingSignal signal();

    /** Returns the names of additional required columns. */
    default Set<String> columns() {
        return Set.of();
    }

    /** Returns whether the wrapped task's completions, answers and columns remain visible to phases and rewards. */
    default boolean keepsColumns() {
        return false;
    }

    /** Returns a copy that wraps {@code other} instead. */
    DerivedTask over(Task other);

    /** Returns the innermost task, which wraps no other. */
    static Task source(Task task) {
        return task instanceof DerivedTask derived ? source(derived.task()) : task;
    }

    /** Returns {@code task} with its innermost task replaced by {@code source}. */
    static Task withSource(Task task, Task source) {
        return task instanceof DerivedTask derived ? derived.over(withSource(derived.task(), source)) : source;
    }
}
