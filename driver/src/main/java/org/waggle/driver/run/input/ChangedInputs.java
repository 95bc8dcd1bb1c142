package org.waggle.driver.run.input;

import org.apache.spark.api.java.JavaSparkContext;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.Log;
import org.waggle.driver.dataset.ChangedData;
import org.waggle.driver.spark.HadoopSettings;

/** Compares the data files that a resumed run's recipe names with those that it started with. */
public record ChangedInputs(JavaSparkContext spark, RunFolder folder) {
    /** Warns of each one that has changed. */
    public void report(Recipe stored, Log log) {
        Storage storage = HadoopSettings.storage(spark);
        Recipe recipe = new StoredPaths(storage, folder).resolve(stored);
        new ChangedData(spark, folder, log).warnings(recipe).forEach(log::warn);
    }
}
