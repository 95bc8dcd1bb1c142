package org.waggle.driver.run.journal;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.hadoop.fs.Path;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Json;
import org.waggle.common.storage.Storage;
import org.waggle.driver.spark.Release;

/** Which build of Waggle trained which steps of a run. Builds may round differently. */
public record VersionHistory(Storage storage, RunFolder folder) {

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
        List<Entry> stored = entries();
        List<Entry> entries = new ArrayList<>(stored);
        entries.removeIf(entry -> entry.step() > finished);
        if (entries.isEmpty() || !entries.get(entries.size() - 1).release().equals(release)) {
            entries.add(new Entry(finished + 1, release.version(), release.commit()));
        }
        if (!entries.equals(stored)) {
            storage.replace(folder.versions(), Json.page(entries));
        }
    }

    List<Entry> entries() {
        Path file = folder.versions();
        try {
            return storage.exists(file) ? List.of(Json.as(Json.parse(storage.read(file)), Entry[].class)) : List.of();
        } catch (IOException e) {
            throw RunException.input(
                    "Cannot read %s: it is corrupt (repair or remove it; it only records which builds trained the run)",
                    Storage.shown(file));
        }
    }
}
