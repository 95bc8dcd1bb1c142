package org.waggle.executor.prompt.task;

import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.spi.Task;

/**
 * Serves a task's held-out problems in place of its training problems, so that they are tokenized by the same code.
 *
 * @param task whose held-out split is served
 */
public record HeldOutView(Task task) implements TaskWrapper {
    @Override
    public long size(Split split) {
        return split == Split.TRAIN ? task.size(Split.HELD_OUT) : 0;
    }

    @Override
    public Problem problem(Seed seed, Split split, long index) {
        return task.problem(seed, Split.HELD_OUT, index);
    }
}
