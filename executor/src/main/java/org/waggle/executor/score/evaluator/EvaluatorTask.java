package org.waggle.executor.score.evaluator;

import java.util.Set;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.spi.Evaluator;
import org.waggle.common.spi.Task;

/** A view of a task whose problems are rewritten by an evaluator, for example cut to a prefix. */
public record EvaluatorTask(Task task, Evaluator evaluator) implements Task {
    @Override
    public long size(Split split) {
        return task.size(split);
    }

    @Override
    public Problem problem(Seed seed, Split split, long index) {
        return evaluator.asked(task.problem(seed, split, index));
    }

    @Override
    public Set<String> optionalColumns() {
        return task.optionalColumns();
    }
}
