package org.waggle.driver.run.input;

import java.util.List;
import java.util.Optional;
import org.apache.spark.api.java.JavaSparkContext;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.spi.Task;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.Log;
import org.waggle.driver.dataset.Datasets;
import org.waggle.driver.dataset.tables.TableSnapshots;
import org.waggle.driver.dataset.validation.RequiredColumns;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.executor.model.Model;
import org.waggle.executor.model.Models;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.prompt.task.DerivedTask;
import org.waggle.executor.prompt.task.RowTask;

/** Opens the datasets and tables of a recipe and its nodes. */
public final class RunData {
    private RunData() {}

    /** Returns the recipe bound to the run's snapshots, which are written if they are missing. */
    public static Recipe opened(JavaSparkContext spark, Recipe recipe, RunFolder folder, Log log) {
        Storage storage = HadoopSettings.storage(spark);
        List<Model> models = Models.ofRun(recipe, storage, folder);
        Recipe bound = new TableSnapshots(spark, folder.tables(), Optional.empty(), log).bind(recipe);
        Recipe opened = Datasets.opened(spark, bound, models.get(0).spec(), folder.data(), log);
        for (Model model : models) {
            ModelSpec node = model.spec();
            Task own = opened.node(node.name()).task();
            if (DerivedTask.source(own) instanceof RowTask) {
                // The recipe's held-out rows evaluate every node.
                RequiredColumns required = RequiredColumns.of(recipe).beside(opened.task());
                opened = opened.withNodeTask(
                        node.name(), Datasets.opened(spark, own, node, required, folder.data(node.name()), log));
            }
        }
        return opened;
    }
}
