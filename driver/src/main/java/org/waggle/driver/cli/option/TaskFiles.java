package org.waggle.driver.cli.option;

import java.util.Optional;
import org.apache.hadoop.fs.Path;
import org.jspecify.annotations.Nullable;
import org.waggle.common.spi.Task;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.Datasets;
import org.waggle.driver.dataset.validation.RequiredColumns;
import org.waggle.driver.run.resolve.LazySpark;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.prompt.task.DerivedTask;
import org.waggle.executor.prompt.task.RowTask;

/**
 * Reads the problems of a task from files or tables.
 *
 * @param spark started only for tasks that read files or tables; the problems are available until it is closed
 */
public record TaskFiles(LazySpark spark) {
    /**
     * Returns the task with its dataset loaded.
     *
     * @param model provides the tokenizer for length limits; null disables them
     * @param snapshot where a run may have stored the task's rows
     */
    public Task read(Task task, @Nullable ModelSpec model, RequiredColumns required, Optional<Path> snapshot) {
        if (!(DerivedTask.source(task) instanceof RowTask)) {
            return task;
        }
        Storage storage = HadoopSettings.storage(spark.context());
        Path folder = snapshot.filter(stored -> Datasets.areAt(storage, stored)).orElseGet(() -> spark.folder("task"));
        return Datasets.opened(spark.context(), task, model, required, folder, System.err::println);
    }
}
