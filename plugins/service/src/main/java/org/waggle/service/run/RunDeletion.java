package org.waggle.service.run;

import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.waggle.common.checkpoint.CheckpointStore;
import org.waggle.common.checkpoint.Lease;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Folders;
import org.waggle.common.storage.Storage;
import org.waggle.driver.observe.status.RunCatalog;
import org.waggle.driver.observe.status.RunState;
import org.waggle.driver.observe.status.RunStatus;
import org.waggle.driver.observe.status.Submission;
import org.waggle.executor.model.ModelSource;

/** Deletes a recorded run that nothing on the server needs. The caller keeps other jobs from starting meanwhile. */
record RunDeletion(RunService service, Storage storage, Path folder) {
    void run() {
        if (service.active().containsKey(folder) || Lease.isHeld(storage, new RunFolder(folder).lease())) {
            throw RunException.input("Cannot delete %s: it has not ended (cancel it first)", Storage.shown(folder));
        }
        RunFolder run = new RunFolder(folder);
        if (storage.exists(run.recipe())) {
            requireUnneeded();
            mark();
            // These two go last, so that a deletion that is interrupted can be repeated.
            deleteEntries(file ->
                    !file.getName().equals(Submission.FILE) && !run.recipe().equals(file));
            storage.delete(run.recipe());
        } else {
            // It may have failed because its folder has other files, which are not the server's to delete.
            deleteEntries(
                    file -> file.getName().startsWith(".waggle-") || run.log().equals(file));
        }
        // Otherwise a record that waits for room would bring the folder back.
        service.records().forget(folder);
        storage.delete(new Path(folder, Submission.FILE));
        if (storage.list(folder).isEmpty()) {
            storage.delete(folder);
        }
        RunCatalog catalog = service.directory().catalog();
        catalog.storage().delete(catalog.link(folder));
    }

    /** Keeps the run from passing for whole if its deletion is interrupted. */
    private void mark() {
        try {
            service.records()
                    .find(storage, folder)
                    .map(run ->
                            run.in(RunState.FAILED, "Its deletion has begun (if that has stopped, delete it again)"))
                    .ifPresent(run -> service.records().put(storage, folder, run));
        } catch (RunException e) {
            // A run whose record is damaged is listed as unreadable, and can still be deleted.
        }
    }

    private void deleteEntries(Predicate<Path> isDeleted) {
        storage.list(folder).stream()
                .map(FileStatus::getPath)
                .filter(isDeleted)
                .filter(Predicate.not(service.directory()::holdsSharedFiles))
                .forEach(this::delete);
    }

    /** Hadoop throws nothing for a file that it may not delete. */
    private void delete(Path entry) {
        storage.delete(entry);
        if (storage.exists(entry)) {
            throw RunException.input(
                    "Cannot delete %s: it is protected or in use (free it, and delete the run again)",
                    Storage.shown(entry));
        }
    }

    private void requireUnneeded() {
        List<String> users = service.queries(storage).list().stream()
                .filter(this::isNeededBy)
                .map(RunStatus::id)
                .toList();
        if (!users.isEmpty()) {
            throw RunException.input(
                    "Cannot delete %s: it is needed by %s (a run needs its inputs until it has finished, and an adapter always needs its base; delete those runs first)",
                    Storage.shown(folder), String.join(", ", users));
        }
    }

    private boolean isNeededBy(RunStatus other) {
        if (other.state() == null) {
            return false;
        }
        RunFolder run = new RunFolder(storage.qualified(other.folder()));
        if (isInside(run.root())) {
            return !run.root().equals(folder);
        }
        if (!storage.exists(run.recipe())) {
            return Stream.ofNullable(service.active().get(run.root()))
                    .flatMap(job -> job.models().stream())
                    .anyMatch(this::isInside);
        }
        boolean isFinished = other.state() == RunState.FINISHED;
        return RecipeValues.in(run.readRecipe(storage)).stream()
                        .filter(value -> value.text().contains(folder.getName())
                                && (value.isModel() || value.text().contains("/")))
                        .filter(value -> !isFinished || value.key().startsWith("models."))
                        .flatMap(value -> ModelSource.existing(storage, value.text()).stream())
                        .anyMatch(this::isInside)
                && (!isFinished || hasAdapter(run));
    }

    private boolean hasAdapter(RunFolder run) {
        return new CheckpointStore(storage, run.checkpoints())
                .list().stream()
                        .flatMap(checkpoint -> checkpoint.files().stream())
                        .anyMatch(file -> file.path().endsWith("/adapter_config.json"));
    }

    private boolean isInside(Path path) {
        return Folders.contains(folder, path);
    }
}
