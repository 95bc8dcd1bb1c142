package org.waggle.driver.dataset.incremental;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.io.MD5Hash;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.migration.StoredJson;
import org.waggle.common.storage.Storage;

/**
 * Marks how much of a task's data the runs of a series have consumed. It is stored with a run's data and copied into
 * each checkpoint.
 *
 * @param by {@code modified}, {@code partition NAME} or {@code column NAME}
 * @param value the latest modification time consumed, in epoch milliseconds, or the last partition or column value
 * @param files the consumed files with exactly that modification time; empty for partitions and columns
 * @param consumed the fingerprints of the consumed files, or the consumed partitions, that still exist. They tell late
 *     arrivals from old data. Each partition is followed by its files, as {@code PARTITION/FINGERPRINT}. Empty for
 *     columns
 * @param counts for a column, the table's rows up to the previous value, if any, and from there up to {@code value}
 */
public record Watermark(
        String by, String value, SortedSet<String> files, SortedSet<String> consumed, List<RowCount> counts) {
    /** The number of rows whose column is at most {@code until}, and above that of the count before. */
    public record RowCount(String until, long rows) {}

    /** The watermark's key in a checkpoint manifest's state. Only runs of a series have it. */
    public static final String KEY = "watermark";

    private static final String NAME = "watermark.json";
    private static final ObjectMapper JSON =
            new ObjectMapper().enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES);

    public Watermark {
        files = new TreeSet<>(files);
        consumed = new TreeSet<>(consumed);
        counts = List.copyOf(counts);
    }

    /** Creates a watermark of files. */
    public Watermark(String by, String value, SortedSet<String> files, SortedSet<String> consumed) {
        this(by, value, files, consumed, List.of());
    }

    /** Creates a watermark for which everything before {@code value} counts as consumed. */
    public Watermark(String by, String value, SortedSet<String> files) {
        this(by, value, files, new TreeSet<>());
    }

    /** Returns a 64-bit hash of what identifies a file. */
    static String fingerprint(String identity) {
        return Long.toHexString(
                MD5Hash.digest(identity.getBytes(StandardCharsets.UTF_8)).halfDigest());
    }

    /** Returns whether a file's fingerprint or a partition is known not to have been consumed. */
    boolean lacks(String key) {
        return SeriesMigration.lacks(consumed, key);
    }

    /** Returns the JSON stored in checkpoint manifests. */
    public JsonNode json() {
        return JSON.valueToTree(this);
    }

    /**
     * Parses the output of {@link #json}.
     *
     * @param where the JSON's location, for error messages
     * @throws RunException if the JSON is not a watermark
     */
    public static Watermark parse(JsonNode json, String where) {
        try {
            if (json.isObject()) {
                return JSON.treeToValue(StoredJson.WATERMARK.migrated(json.deepCopy()), Watermark.class);
            }
        } catch (JsonProcessingException e) {
            throw damaged(where);
        }
        throw damaged(where);
    }

    /** Reads the watermark in a run's data folder; empty if the run is not part of a series. */
    public static Optional<Watermark> of(Storage storage, Path data) {
        Path file = new Path(data, NAME);
        if (!storage.exists(file)) {
            return Optional.empty();
        }
        try {
            return Optional.of(parse(JSON.readTree(storage.read(file)), Storage.shown(file)));
        } catch (IOException e) {
            throw damaged(Storage.shown(file));
        }
    }

    private static RunException damaged(String where) {
        return RunException.input("Cannot read the watermark of %s: it is corrupt (restore the file)", where);
    }

    /**
     * Throws if this watermark was written under a different rule for detecting new data, such as by modification time
     * instead of by partition.
     */
    void requireBy(String rule) {
        if (!by.equals(rule)) {
            throw RunException.input(
                    "Invalid scheduled.new-data: by %s (must be by %s, as when the series started; or start a new series)",
                    rule, by);
        }
    }

    /** Writes the watermark into a run's data folder. */
    public void write(Storage storage, Path data) {
        Path file = new Path(data, NAME);
        storage.replace(file, Storage.writing(file, () -> JSON.writeValueAsBytes(this)));
    }
}
