package org.waggle.driver.run.series;

import java.io.IOException;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.hadoop.fs.Path;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Json;
import org.waggle.common.storage.Storage;

/**
 * What a series has gained or lost on each held-out row over its promotions, since it last became clearly better there.
 * Losses that are each within the noise show in these sums. Unlike stored scores, they outlast a change of the reward.
 *
 * @param gains by metric, and then by the row's id
 */
record Drift(SortedMap<String, SortedMap<String, Double>> gains) {
    static final Drift NONE = new Drift(new TreeMap<>());

    /** Reads a promoted run's drift. */
    static Drift of(Storage storage, RunFolder run) {
        try {
            return storage.exists(file(run)) ? Json.as(Json.parse(storage.read(file(run))), Drift.class) : NONE;
        } catch (IOException e) {
            throw RunException.input("Cannot read %s: it is corrupt (remove the file)", file(run));
        }
    }

    Map<String, Double> of(String metric) {
        return gains.getOrDefault(metric, new TreeMap<>());
    }

    void write(Storage storage, RunFolder run) {
        storage.replace(file(run), Json.page(this));
    }

    private static Path file(RunFolder run) {
        return new Path(run.root(), "drift.json");
    }
}
