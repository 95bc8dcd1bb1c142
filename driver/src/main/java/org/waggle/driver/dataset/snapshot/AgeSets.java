package org.waggle.driver.dataset.snapshot;

import static org.apache.spark.sql.functions.col;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.hadoop.fs.Path;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.waggle.common.data.Split;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Json;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.snapshot.SnapshotManifest.Part;
import org.waggle.driver.dataset.validation.ValidatedRows;

/**
 * A second copy of the held-out rows of a series' run, divided into earlier and new ones. An evaluator reads only the
 * first rows of a split, among which those of one night would be few.
 */
public final class AgeSets {
    /** The set of the questions that an earlier run held out too. */
    public static final String EARLIER = "earlier data";

    /** The set of the other held-out rows. */
    public static final String NEW = "new data";

    private static final String FILE = "sets.json";
    private static final String EARLIER_ID = "earlier_id";

    private AgeSets() {}

    /** Writes the sets beside the files of a manifest, given the ids that earlier runs have held out. */
    static void write(Snapshot snapshot, Path folder, SnapshotManifest manifest, Dataset<String> earlier) {
        List<String> files = StoredProblems.files(folder, manifest, Split.HELD_OUT);
        if (files.isEmpty()) {
            return;
        }
        Dataset<Row> all = StoredProblems.rows(snapshot.session(), files);
        List<Part> parts = new ArrayList<>();
        for (String set : List.of(EARLIER, NEW)) {
            Dataset<Row> own = all.join(
                    earlier.toDF(EARLIER_ID).hint("merge"),
                    col(ValidatedRows.ID).equalTo(col(EARLIER_ID)),
                    set.equals(EARLIER) ? "left_semi" : "left_anti");
            parts.addAll(new SetSnapshots(snapshot, folder).written(set, own, 1));
        }
        snapshot.storage().replace(new Path(folder, FILE), Json.page(parts));
    }

    /** Returns a task with these sets as its held-out split; the task itself if its snapshot has none. */
    public static SnapshotTask of(SnapshotTask task) {
        Storage storage = task.hadoop().open();
        Path file = new Path(task.folder(), FILE);
        if (!storage.exists(file)) {
            return task;
        }
        try {
            List<Part> parts = new ArrayList<>();
            for (JsonNode part : Json.parse(storage.read(file))) {
                parts.add(Json.as(part, Part.class));
            }
            return task.holdingOut(parts);
        } catch (IOException e) {
            throw RunException.input("Cannot read %s: it is corrupt (restore the file)", file);
        }
    }
}
