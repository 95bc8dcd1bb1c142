package org.waggle.driver.run.resolve;

import java.util.Objects;
import org.apache.hadoop.fs.Path;
import org.waggle.common.checkpoint.CheckpointStore;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Storage;
import org.waggle.driver.observe.progress.MissingUpdates;
import org.waggle.driver.observe.status.RunCatalog;
import org.waggle.driver.observe.status.RunState;
import org.waggle.driver.observe.status.RunStatus;
import org.waggle.driver.run.journal.WorseResult;
import org.waggle.executor.model.RunFolders;

/** Refuses a model that is named by a run which has no final model yet. */
public final class UnfinishedRun {
    private UnfinishedRun() {}

    /**
     * Checks the name of a model. A series passes, since it promotes only finished runs.
     *
     * @throws RunException if it is a run that has checkpoints, but has not finished, or that made no update or a worse
     *     model
     */
    public static void refuse(Storage storage, String name) {
        RunFolders folders = new RunFolders(storage);
        if (!folders.isRun(name) || !folders.open(name).root().equals(storage.qualified(name))) {
            return;
        }
        RunFolder run = folders.open(name);
        // The state of a later release's run cannot be read, and reading its recipe says so.
        run.readPublicRecipe(storage);
        RunStatus status = new RunCatalog(storage, run.root()).runs().get(0);
        if (status.state() == RunState.FAILED && status.message().contains(MissingUpdates.UNCHANGED)) {
            throw RunException.input(
                    "Cannot use %s as a model: the run failed without any update (use the model that it started from)",
                    name);
        }
        CheckpointStore store = new CheckpointStore(storage, run.checkpoints());
        if (status.state() == RunState.FAILED && status.message().contains(WorseResult.WORSE)) {
            throw RunException.input(
                    "Cannot use %s as a model: the run failed, since %s (use that model, or name %s to accept the result)",
                    name, WorseResult.WORSE, folders.forRecipe(name));
        }
        int steps = status.progress().steps();
        boolean hasLastStep =
                store.latest().filter(latest -> latest.step() == steps).isPresent();
        if (status.state() == RunState.FINISHED || hasLastStep) {
            return;
        }
        String model = folders.forRecipe(name);
        if (!model.equals(name)) {
            throw RunException.input(
                    "Cannot use %s as a model: the run has not finished (state: %s; let it finish, or name %s to use its model after step %d%s)",
                    name,
                    Objects.toString(status.state(), "unknown"),
                    model,
                    CheckpointStore.stepOf(new Path(model).getParent()).orElseThrow(),
                    steps > 0 ? " of " + steps : "");
        }
    }
}
