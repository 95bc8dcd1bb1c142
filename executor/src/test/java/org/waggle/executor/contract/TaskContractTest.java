package org.waggle.executor.contract;

import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.waggle.common.recipe.RecipeTask;
import org.waggle.common.spi.Task;
import org.waggle.executor.prompt.task.RowTask;

@Tag("slow")
class TaskContractTest extends TaskContract {
    /** Rows are problems only once the driver has read them; a phase asks its recipe's task itself. */
    @Override
    protected Stream<Task> tasks() {
        return ExampleComponents.of(Task.class)
                .filter(task -> !(task instanceof RowTask || task instanceof RecipeTask));
    }
}
