package org.waggle.driver.dataset.snapshot;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import java.io.IOException;
import java.io.Serializable;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import org.apache.hadoop.fs.Path;
import org.waggle.common.data.Split;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.migration.StoredJson;
import org.waggle.common.storage.Json;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.Warning;
import org.waggle.driver.dataset.source.SourceFile;
import org.waggle.driver.dataset.validation.RowStatus;

/**
 * Lists a snapshot's contents. It is written last, as {@code manifest.json}, and commits the snapshot.
 *
 * @param version of the format, and of the rules that decide which rows are stored and how
 * @param settings the recipe's task as human-readable text
 * @param counts row counts by status
 * @param parts the snapshot's files, in order
 * @param sources the files that were read
 * @param dropped the reasons for invalid rows, most common first
 * @param absent the number of problems that lack each column, by its name in the recipe
 * @param summary lines that describe the files, the format and the columns
 * @param sourceColumns the columns that rewards receive under their own names
 * @param warnings what was found about the files, columns and rows
 * @param longestTokens the length of the longest row, as far as it is trained on or sampled from; 0 if unknown
 */
public record SnapshotManifest(
        int version,
        String settings,
        SortedMap<RowStatus, Long> counts,
        List<Part> parts,
        List<SourceFile> sources,
        List<Dropped> dropped,
        SortedMap<String, Long> absent,
        List<String> summary,
        SourceColumns sourceColumns,
        List<Warning> warnings,
        int longestTokens) {
    static final int VERSION = 3;

    /** The prefix of the dataset summary's line that lists the length limits for rows. */
    public static final String LENGTH_LIMITS = "length limits: ";

    private static final String NAME = "manifest.json";
    private static final ObjectMapper JSON = new ObjectMapper()
            .setPropertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
            .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES);

    /**
     * A file of problems from a single split.
     *
     * @param file its name in the snapshot folder
     * @param rows the number of problems
     * @param bytes the file size
     */
    record Part(String file, Split split, long rows, long bytes) implements Serializable {}

    /**
     * The number of rows dropped as invalid for one reason.
     *
     * @param example the location of one such row; empty if unknown
     */
    record Dropped(String reason, long rows, String example) {}

    public SnapshotManifest {
        parts = List.copyOf(parts);
        sources = List.copyOf(sources);
        dropped = List.copyOf(dropped);
        warnings = List.copyOf(warnings);
    }

    /** Returns whether any row remains to train on. Packed sequences with no token in the loss do not count. */
    public boolean hasTrainingExamples() {
        return counts.containsKey(RowStatus.TRAIN) && parts.stream().anyMatch(part -> part.split() == Split.TRAIN);
    }

    /** Writes the manifest, which commits the snapshot in the folder. */
    public void write(Storage storage, Path folder) {
        storage.replace(new Path(folder, NAME), Json.page(this));
    }

    /**
     * Reads a folder's manifest; empty if the folder holds no complete snapshot.
     *
     * @throws RunException if the snapshot is corrupt
     */
    public static Optional<SnapshotManifest> read(Storage storage, Path folder) {
        Path file = new Path(folder, NAME);
        if (!storage.exists(file)) {
            return Optional.empty();
        }
        try {
            JsonNode json = StoredJson.SNAPSHOT.migrated(JSON.readTree(storage.read(file)));
            SnapshotManifest manifest = JSON.treeToValue(json, SnapshotManifest.class);
            manifest.parts.forEach(part -> verify(storage, folder, part));
            return Optional.of(manifest);
        } catch (IOException e) {
            throw RunException.input("Cannot read %s: it is corrupt (restore the file)", file);
        }
    }

    private static void verify(Storage storage, Path folder, Part part) {
        Path file = new Path(folder, part.file());
        long length = storage.length(file);
        if (length != part.bytes()) {
            throw RunException.input(
                    "Cannot read %s: %s (restore the file)",
                    file,
                    length < 0
                            ? "it is missing"
                            : "it has %d bytes, but its manifest records %d".formatted(length, part.bytes()));
        }
    }
}
