package org.waggle.driver.run;

import java.util.List;
import java.util.Map;
import org.apache.spark.api.java.JavaSparkContext;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.storage.Storage;
import org.waggle.driver.observe.progress.RunConsole;
import org.waggle.driver.run.input.RunData;
import org.waggle.driver.run.input.StoredCode;
import org.waggle.driver.run.preflight.RewardCheck;
import org.waggle.driver.run.session.Session;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.spark.state.StateStorage;
import org.waggle.driver.train.context.RunCode;
import org.waggle.driver.train.context.StopSignal;
import org.waggle.driver.train.phase.AdapterDropout;
import org.waggle.executor.call.python.PythonCode;
import org.waggle.executor.model.Model;
import org.waggle.executor.model.Models;

/** Opens the models, code and data of a run as a session on its executors. */
record RunSessions(JavaSparkContext spark, RunFolder folder, RunConsole console, StopSignal stop) {
    /**
     * Opens a session for a part of the run.
     *
     * @param own that part's recipe
     * @param isFirst whether it is the first of this process, which prints the notes
     */
    Session open(Recipe recipe, Recipe own, RunPlacement placement, boolean isFirst) {
        Storage storage = HadoopSettings.storage(spark);
        placement.awaitExecutors().run();
        List<Model> models = Models.ofRun(own, storage, folder);
        models.stream().flatMap(model -> model.hints().stream()).distinct().forEach(console::warn);
        AdapterDropout.notes(own, models).forEach(console::note);
        StateStorage stateStorage = placement.holding(spark);
        StoredCode files = new StoredCode(storage, folder);
        files.store(recipe);
        Map<String, PythonCode> stored = files.read(recipe);
        String copies = RewardCheck.requireCopies(recipe, stored);
        console.note(isFirst ? copies : "");
        Recipe opened = RunData.opened(spark, own, folder, console);
        return Session.open(spark, opened, models, stop, stateStorage, new RunCode(spark, recipe, stored))
                .reusing(placement.reuse())
                .withServers(folder);
    }
}
