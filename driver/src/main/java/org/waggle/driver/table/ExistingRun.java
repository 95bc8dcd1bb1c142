package org.waggle.driver.table;

import java.util.ArrayList;
import java.util.List;
import org.apache.spark.api.java.JavaSparkContext;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.Log;
import org.waggle.common.warning.Warning;
import org.waggle.common.warning.WarningKind;
import org.waggle.driver.dataset.ChangedData;
import org.waggle.driver.run.Resumption;
import org.waggle.driver.spark.HadoopSettings;

/** A run whose folder a program names for a new training. */
record ExistingRun(JavaSparkContext spark, RunFolder folder) {
    /** Returns what resuming would ignore of another training's data and rewards. Python compares its own code. */
    List<Warning> ignoredOf(Recipe wanted, Log progress) {
        List<Warning> ignored = new ArrayList<>(new ChangedData(spark, folder, progress).warnings(wanted));
        Recipe stored = new Resumption(HadoopSettings.storage(spark), folder, List.of()).recipe();
        if (!stored.rewards().keySet().equals(wanted.rewards().keySet())) {
            ignored.add(WarningKind.CHANGED_CODE_IGNORED.of(
                    ("the rewards were %s when %s started, and are now %s. Resuming continues with the former (to use"
                                    + " the latter, choose another run folder)")
                            .formatted(
                                    stored.rewards().keySet(),
                                    Storage.shown(folder.root()),
                                    wanted.rewards().keySet())));
        }
        return ignored;
    }
}
