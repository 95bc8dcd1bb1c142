package org.waggle.driver.observe.status;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.waggle.common.recipe.migration.StoredFormat;
import org.waggle.common.recipe.migration.StoredJson;
import org.waggle.common.recipe.yaml.RecipeSecrets;
import org.waggle.common.storage.Json;
import org.waggle.common.storage.Storage;
import org.waggle.common.storage.Umask;

/**
 * What a server keeps about a run, in the run's folder. It has no values of a session's settings, which may be secrets.
 *
 * @param submitted in epoch milliseconds
 * @param changed when it entered its state, in epoch milliseconds
 * @param message what the run waits for, or the closing summary or the error of one that has ended
 * @param needs what only a client can give the run, in words; without any, a restarted server resumes it
 * @param overrides those that it is resumed with
 * @param restarts the step that it had reached at each restart of the server
 * @param generation 1 for the first run in its folder, 2 for the one that started after that was deleted, and so on
 */
public record Submission(
        RunState state,
        long submitted,
        long changed,
        String message,
        List<String> needs,
        List<String> overrides,
        List<Integer> restarts,
        Labels labels,
        int generation) {
    /** A folder may hold only hidden files before its run starts. */
    public static final String FILE = ".submission.json";

    /** Marks a cancellation on a full disk, which still takes an empty file. */
    private static final String CANCELLED = ".waggle-cancelled";

    /** Returns whether a folder has a record. */
    public static boolean isIn(Storage storage, Path folder) {
        return storage.exists(new Path(folder, FILE));
    }

    /** Reads a folder's record, or throws a {@code RunException}. */
    public static Submission read(Storage storage, Path folder) {
        Path file = new Path(folder, FILE);
        Submission stored = Storage.reading(file, () -> {
            JsonNode fields = StoredFormat.checked(Storage.shown(file), Json.parse(storage.read(file)));
            return Json.as(StoredJson.SUBMISSION.migrated(fields), Submission.class);
        });
        return !stored.state.hasEnded() && storage.exists(new Path(folder, CANCELLED))
                ? stored.in(RunState.CANCELLED, "Cancelled while the disk was full")
                : stored;
    }

    /** Replaces a folder's record, or throws a {@code RunException}. */
    public void write(Storage storage, Path folder) {
        storage.makeFolder(folder);
        if (state == RunState.CANCELLED) {
            storage.replace(new Path(folder, CANCELLED), new byte[0]);
        }
        Path file = new Path(folder, FILE);
        storage.replace(
                file,
                Json.page(StoredFormat.stated(this)),
                overrides.stream().anyMatch(RecipeSecrets::holdsSecret) ? Umask.PRIVATE : storage.umask(file));
        storage.delete(new Path(folder, CANCELLED));
    }

    /** Returns a copy that has entered a state just now. */
    public Submission in(RunState next, String text) {
        return new Submission(
                next, submitted, System.currentTimeMillis(), text, needs, overrides, restarts, labels, generation);
    }

    /** Returns a queued copy. The restart counts unless the run was waiting, and so cannot have caused it. */
    public Submission restartedAt(int step) {
        List<Integer> all = state == RunState.QUEUED
                ? restarts
                : Stream.concat(restarts.stream(), Stream.of(step)).toList();
        return new Submission(
                RunState.QUEUED, submitted, System.currentTimeMillis(), "", needs, overrides, all, labels, generation);
    }
}
