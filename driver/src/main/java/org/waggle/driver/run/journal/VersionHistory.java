package org.waggle.driver.run.journal;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.apache.hadoop.fs.Path;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.storage.Json;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.Log;
import org.waggle.driver.spark.Release;

/**
 * Which build of Waggle trained which steps of a run. Builds may round differently.
 *
 * @param log is told of a corrupt file in a note, which does not stop a strict run: no result depends on the history
 */
public record VersionHistory(Storage storage, RunFolder folder, Log log) {

    /** A build that trained from {@code step} until the next entry's. */
    record Entry(int step, String version, String commit) {
        Release release() {
            return new Release(version, commit);
        }
    }

    /**
     * Records that this build trains the steps after {@code finished}, if the run has any. The caller holds the lease.
     */
    public void begin(int finished, int totalSteps) {
        if (finished < totalSteps) {
            begin(finished, Release.CURRENT);
        }
    }

    void begin(int finished, Release release) {
        List<Entry> stored = entries().orElseGet(this::startOver);
        List<Entry> entries = new ArrayList<>(stored);
        entries.removeIf(entry -> entry.step() > finished);
        if (entries.isEmpty() || !entries.get(entries.size() - 1).release().equals(release)) {
            entries.add(new Entry(finished + 1, release.version(), release.commit()));
        }
        if (!entries.equals(stored)) {
            storage.replace(folder.versions(), Json.page(entries));
        }
    }

    /** Returns the stored entries; empty if the file is corrupt. */
    Optional<List<Entry>> entries() {
        if (!storage.exists(folder.versions())) {
            return Optional.of(List.of());
        }
        try {
            List<Entry> entries = Arrays.asList(Json.as(Json.parse(storage.read(folder.versions())), Entry[].class));
            return entries.contains(null) ? Optional.empty() : Optional.of(entries);
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Copies the corrupt file to a free name, and returns an empty history. */
    private List<Entry> startOver() {
        Path file = folder.versions();
        Path copy = file.suffix(".corrupt");
        for (int number = 2; storage.exists(copy); number++) {
            copy = file.suffix(".corrupt-" + number);
        }
        storage.replace(copy, storage.read(file));
        log.note("%s is corrupt, so the list of builds that trained this run starts over. The old file is kept as %s"
                .formatted(Storage.shown(file), copy.getName()));
        return List.of();
    }
}
