package org.waggle.driver.run.resolve;

import java.util.Objects;
import java.util.Optional;
import org.apache.hadoop.fs.Path;
import org.waggle.common.checkpoint.CheckpointStore;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.Warning;
import org.waggle.common.warning.WarningKind;
import org.waggle.driver.observe.status.RunCatalog;
import org.waggle.driver.observe.status.RunState;
import org.waggle.driver.observe.status.RunStatus;
import org.waggle.executor.model.RunFolders;

/** Warns when a model is named by a run that has no final model yet. */
final class UnfinishedRun {
    private UnfinishedRun() {}

    /**
     * Returns the warning for a name, if it is due. A series has none, since it promotes only finished runs.
     *
     * @param model the folder that the name has resolved to
     */
    static Optional<Warning> warning(Storage storage, String name, String model) {
        if (model.equals(name)) {
            return Optional.empty();
        }
        RunFolder run = new RunFolders(storage).open(name);
        if (!run.root().equals(storage.qualified(name))) {
            return Optional.empty();
        }
        RunStatus status = new RunCatalog(storage, run.root()).runs().get(0);
        CheckpointStore store = new CheckpointStore(storage, run.checkpoints());
        int steps = status.progress().steps();
        boolean hasLastStep =
                store.latest().filter(latest -> latest.step() == steps).isPresent();
        if (status.state() == RunState.FINISHED || hasLastStep) {
            return Optional.empty();
        }
        int step = CheckpointStore.stepOf(new Path(model).getParent()).orElseThrow();
        return Optional.of(WarningKind.UNFINISHED_RUN.of(
                "the run %s has not finished (state: %s), so its model after step %d%s is used; let it finish first, or name %s to use that checkpoint on purpose"
                        .formatted(
                                name,
                                Objects.toString(status.state(), "unknown"),
                                step,
                                steps > 0 ? " of " + steps : "",
                                model)));
    }
}
