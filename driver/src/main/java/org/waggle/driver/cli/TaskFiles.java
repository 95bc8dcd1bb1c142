package org.waggle.driver.cli;

import java.util.function.Function;
import org.apache.spark.api.java.JavaSparkContext;
import org.jspecify.annotations.Nullable;
import org.waggle.common.recipe.TaskRecipe;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.Datasets;
import org.waggle.driver.dataset.TemporaryData;
import org.waggle.driver.dataset.validation.Needs;
import org.waggle.executor.policy.ModelSpec;
import org.waggle.executor.task.DerivedTask;
import org.waggle.executor.task.RowTask;

/**
 * Problems of a task that Spark reads from files or tables, for as long as a command works with them.
 *
 * @param spark opens the session that reads them; none is started for other tasks
 */
record TaskFiles(SparkOptions spark) {
    /**
     * Works with a task whose problems can be asked for.
     *
     * @param model whose tokens are counted; null: none are, and no problem is too long
     */
    <T> T read(TaskRecipe recipe, @Nullable ModelSpec model, Function<TaskRecipe, T> work) {
        if (!(DerivedTask.source(recipe.task()) instanceof RowTask)) {
            return work.apply(recipe);
        }
        try (JavaSparkContext context = spark.open("evaluate");
                TemporaryData data = TemporaryData.on(new Storage(context.hadoopConfiguration()))) {
            return work.apply(recipe.with(Datasets.opened(
                    context,
                    recipe.task(),
                    model,
                    Needs.of(recipe.task(), recipe.rewards()),
                    data.folder(),
                    System.err::println)));
        }
    }
}
